package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSummary;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects that another writer has changed something that a plan covers. A step guards only what it writes, so two commands could
 * otherwise both succeed and leave a mix of their sources.
 *
 * <p>A plan covers the entries and schemas of its source and, if it prunes, the absence of all others that it would delete. It does
 * not cover the items that it ignores. The check reads only metadata, and needs no snapshot: version numbers and revisions never
 * decrease, so an entry that passes has been in that state ever since the plan or the command's own write.
 */
final class TargetCheck {
    private final ConfigNamespace target;
    private final PlanSource source;
    private final boolean prune;
    private final long revision;
    private final Set<String> sourceSchemas;
    private final Map<String, ConfigPlanItem> entryItems = new HashMap<>();
    private final Map<String, ConfigPlanItem> schemaItems = new HashMap<>();

    /** The names, as a plan prints them, of the changes that go into change requests. An approver may make them at any time. */
    private final Set<String> requested = new HashSet<>();

    TargetCheck(PlanClient client, ChangePlan plan) {
        this.target = client.target();
        this.prune = client.options().getPrune();
        this.source = new PlanSource(client.source(), prune);
        this.revision = plan.revision();
        this.sourceSchemas =
                client.source().getSchemasList().stream().map(PlanSource::name).collect(Collectors.toSet());
        plan.items()
                .forEach(item ->
                        (item.getSchema() ? schemaItems : entryItems).put(PlanSource.name(item.getKey()), item));
        plan.steps().stream()
                .filter(step -> step.kind().getNeedsApproval())
                .forEach(step -> step.changes().forEach(item -> requested.add(PlanPrinter.name(item))));
    }

    /** Fails unless the target is still as the plan has seen it. Call it before the first write. */
    void requireUnchanged() {
        firstDifference(null).ifPresent(name -> {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    target.title() + " has changed since the plan was made: another writer has changed " + name,
                    "Nothing was changed. Run the command again for a new plan.",
                    ExitCode.CONFLICT);
        });
    }

    /**
     * Fails unless the target matches the source, apart from the changes that await approval. Call it after the last write.
     *
     * @param written the version that the command has made the newest, for each entry that it has created or updated
     */
    void requireApplied(Collection<ConfigOutcome> written) {
        Map<String, Long> versions = new HashMap<>();
        written.forEach(outcome -> versions.put(PlanSource.name(outcome.getKey()), outcome.getVersion()));
        firstDifference(versions).ifPresent(name -> {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    "the plan was applied, but another writer has changed " + name + " in the meantime, so "
                            + target.title() + " may not match the source",
                    "Run the command again for a plan of the differences.",
                    ExitCode.UNKNOWN);
        });
    }

    /** @param written null before the first write */
    private Optional<String> firstDifference(@Nullable Map<String, Long> written) {
        Map<String, ConfigSummary> entries = target.summaries(source.groupsToRead());
        Set<String> names = new TreeSet<>(entries.keySet());
        names.addAll(entryItems.keySet());
        source.draftKeys().forEach(key -> names.add(PlanSource.name(key)));
        return names.stream()
                .filter(name -> source.covers(name) && (written == null || !requested.contains(name)))
                .filter(name -> !isExpected(name, entries.get(name), written))
                .findFirst()
                .or(() -> firstDifferentSchema(entries.values(), written != null));
    }

    private boolean isExpected(String name, @Nullable ConfigSummary present, @Nullable Map<String, Long> written) {
        ConfigPlanItem item = entryItems.get(name);
        if (item == null) {
            return source.draft(name) != null
                    ? present != null && changedAt(present) <= revision
                    : present == null || !wouldPrune(name, present.getEntry());
        }
        long version = present == null ? 0 : present.getEntry().getVersion();
        if (item.getAction() == Action.ACTION_IGNORE) {
            return true;
        }
        if (written == null) {
            return version == item.getExpected();
        }
        return version == (item.getAction() == Action.ACTION_DELETE ? 0 : written.getOrDefault(name, -1L));
    }

    /** A member of 0.4.0 reports only when the version was created, which misses the promotion of an older canary version. */
    private static long changedAt(ConfigSummary entry) {
        return Math.max(entry.getRevision(), entry.getEntry().getRevision());
    }

    /** Whether a new plan would delete an entry that this plan has not seen. */
    private boolean wouldPrune(String name, ConfigEntry entry) {
        return prune
                && !source.has(name)
                && (!entry.getSecret() || source.mayChangeSecret(name))
                && !isOtherRegions(entry)
                && !target.metadata(entry.getKey(), entry.getVersion()).containsLabels(PlanSource.SYNC_LABEL);
    }

    private boolean isOtherRegions(ConfigEntry entry) {
        return entry.hasOrigin() && !source.mentions(entry.getKey().getGroup());
    }

    private Optional<String> firstDifferentSchema(Collection<ConfigSummary> entries, boolean applied) {
        Map<String, ConfigSchema> schemas = schemas();
        Set<String> copies = entries.stream()
                .map(ConfigSummary::getEntry)
                .filter(this::isOtherRegions)
                .map(entry -> entry.getKey().getGroup())
                .collect(Collectors.toSet());
        return Stream.of(sourceSchemas, schemaItems.keySet(), prune ? schemas.keySet() : Set.<String>of())
                .flatMap(Set::stream)
                .filter(name -> source.covers(name) && !(applied && requested.contains("schema " + name)))
                .filter(name -> !isExpected(
                        name, schemas.getOrDefault(name, ConfigSchema.getDefaultInstance()), copies, applied))
                .sorted()
                .findFirst()
                .map(name -> "the schema " + name);
    }

    private boolean isExpected(String name, ConfigSchema present, Set<String> copies, boolean applied) {
        ConfigPlanItem item = schemaItems.get(name);
        if (item == null && !sourceSchemas.contains(name)) {
            // The plan has left out the older schemas, and a schema stays with its ignored entry.
            ConfigPlanItem entry = entryItems.get(name);
            return present.getRevision() <= revision
                    || copies.contains(present.getGroup())
                    || (entry != null && entry.getAction() == Action.ACTION_IGNORE);
        }
        if (item != null && item.getAction() == Action.ACTION_IGNORE) {
            return true;
        }
        return (item == null || applied)
                ? present.getSchema().equals(source.schema(name))
                : present.getRevision() == item.getExpected();
    }

    /** Reads the schemas of the groups in which the plan covers any. */
    private Map<String, ConfigSchema> schemas() {
        Set<String> groups = prune
                ? source.groupsToRead()
                : sourceSchemas.stream().map(PlanSource::group).collect(Collectors.toSet());
        Map<String, ConfigSchema> schemas = new HashMap<>();
        for (String group : prune && groups.isEmpty() ? Set.of("") : groups) {
            try {
                target.schemas(group).forEach(schema -> schemas.put(PlanSource.name(schema), schema));
            } catch (StoreException e) {
                // The plan of a caller that may read only the selected entries of a group does not cover its schemas.
                if (e.code() != ErrorCode.PERMISSION_DENIED
                        || source.onlySelectedEntries(group).isEmpty()) {
                    throw e;
                }
            }
        }
        return schemas;
    }
}
