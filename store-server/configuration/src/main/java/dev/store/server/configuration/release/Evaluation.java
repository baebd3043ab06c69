package dev.store.server.configuration.release;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigViolation;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet.Option;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.RecordCreator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates a change set against one state, and derives its effects. Writes, dry runs, plans and change requests all get their verdict
 * here, so they cannot disagree. The order is: each edit by itself, the entries of a group together, schemas, references, and harms.
 */
public final class Evaluation {
    private static final int MAX_WARNINGS = 100;

    /** An error must fit into gRPC's trailers. */
    private static final int MAX_ERROR_CHARACTERS = 3_000;

    private final Attempt attempt;
    private final ConfigContext context;
    private final ChangeSet changes;
    private final @Nullable Staging staging;
    private final List<Effect> effects = new ArrayList<>();
    private final List<ConfigViolation> violations = new ArrayList<>();
    private final ReferenceEffects references;

    private Evaluation(Attempt attempt) {
        this.attempt = attempt;
        this.context = attempt.context;
        this.changes = attempt.changes;
        ConfigReleaseStep step = changes.step();
        this.staging = step == null ? null : new Staging(attempt, step);
        this.references = new ReferenceEffects(attempt);
    }

    /**
     * Evaluates a change set, or fails if it must be refused. It may block.
     *
     * @param revision the in-memory views show at least this revision
     */
    public static Evaluation of(
            ConfigContext context, Caller caller, ChangeSet changes, KeyspaceView view, long revision) {
        return of(new Attempt(context, caller, changes, view, revision, false), true);
    }

    /** @param mayRefer false if it is known that no reference leads from or to the entries */
    static Evaluation of(Attempt attempt, boolean mayRefer) {
        Evaluation evaluation = new Evaluation(attempt);
        evaluation.deriveEffects();
        if (!attempt.changes.has(Option.AGREED)) {
            evaluation.checkGroups();
            evaluation.checkSchemas();
            if (mayRefer) {
                evaluation.references.check(evaluation.effects, evaluation.staging);
            }
            if (evaluation.changesAnything()) {
                attempt.harms.enforce();
            }
        }
        return evaluation;
    }

    private List<Edit> schemaEdits() {
        return Stream.concat(
                        staging == null ? Stream.empty() : staging.earlierSchemas().stream(),
                        changes.edits().stream().filter(Edit::isSchema))
                .toList();
    }

    private void deriveEffects() {
        schemaEdits()
                .forEach(edit -> attempt.assumedSchemas.put(
                        edit.name(),
                        new AttachedSchema(
                                edit.name(), edit instanceof Edit.Attach attach ? attach.schema() : ByteString.EMPTY)));
        Versions versions =
                new Versions(attempt, new SecretDrafts(attempt), staging == null ? null : staging.release());
        Map<EntryName, StoreException> refused = new LinkedHashMap<>();
        for (Edit edit : changes.edits()) {
            // Retention and purges concern only this cluster's history, so they stay possible in a copied group.
            if (!(edit instanceof Edit.Retain
                    || edit instanceof Edit.Purge
                    || changes.has(Option.COPY)
                    || changes.has(Option.AGREED))) {
                context.copies().requireWritable(edit);
            }
            try {
                effects.add(effect(edit, versions));
            } catch (StoreException e) {
                if (e.code() != ErrorCode.CONTENT_MALFORMED && e.code() != ErrorCode.SCHEMA_VIOLATED) {
                    throw e;
                }
                refused.put(edit.name(), e);
            }
        }
        if (!refused.isEmpty()) {
            throw allOf(refused);
        }
        attempt.command.whenNonePutAfter(RecordKey.of(RecordKind.REGION_IMPORT), attempt.revision);
    }

    private Effect effect(Edit edit, Versions versions) {
        return switch (edit) {
            case Edit.Put put -> versions.put(put.name(), put.draft());
            case Edit.Restore restore -> versions.restore(restore);
            case Edit.Delete delete -> versions.delete(delete);
            case Edit.Canary canary -> new Canaries(attempt, versions).start(canary.name(), canary.request());
            case Edit.EndCanary end -> new Canaries(attempt, versions).end(end);
            case Edit.Attach attach ->
                schema(
                        attach.name(),
                        attach.expected(),
                        ConfigSchemaRecord.newBuilder()
                                .setSchema(attach.schema())
                                .setAuthor(changes.author())
                                .setComment(changes.comment())
                                .build());
            case Edit.Detach detach -> detach(detach);
            case Edit.Retain(EntryName name, ConfigRetention kept) ->
                new Effect.Retention(
                        name,
                        kept == null
                                ? null
                                : ConfigPolicyRecord.newBuilder()
                                        .setMaxVersions(kept.getMaxVersions())
                                        .setMaxAgeMs(kept.getMaxAgeMs())
                                        .build());
            case Edit.Purge purge -> purge(purge);
        };
    }

    /** One error for all refused contents, so that their author needs no further attempt to learn of the others. */
    private static StoreException allOf(Map<EntryName, StoreException> refused) {
        StoreException first = refused.values().iterator().next();
        if (refused.size() == 1) {
            return first;
        }
        StringBuilder message = new StringBuilder(refused.size() + " entries are refused");
        int listed = 0;
        for (Map.Entry<EntryName, StoreException> one : refused.entrySet()) {
            if (message.length() < MAX_ERROR_CHARACTERS) {
                boolean explained = message.length() < MAX_ERROR_CHARACTERS * 2 / 3;
                message.append(listed++ == 0 ? ": " : "; ")
                        .append(
                                explained
                                        ? Ascii.truncate(
                                                String.valueOf(one.getValue().getMessage()),
                                                MAX_ERROR_CHARACTERS / 6,
                                                "...")
                                        : one.getKey());
            }
        }
        return new StoreException(
                first.code(),
                message + (listed < refused.size() ? "; and " + (refused.size() - listed) + " more" : ""),
                first.details(),
                null);
    }

    private Effect detach(Edit.Detach edit) {
        if (edit.mustExist()) {
            if (context.view().schema(edit.name()) == null) {
                throw new StoreException(
                        ErrorCode.SCHEMA_NOT_FOUND,
                        "schema: " + edit.name() + " (expected: an entry or group with a schema)");
            }
            attempt.command.whenPresent(edit.name().key(RecordKind.CONFIG_SCHEMA));
        }
        return schema(edit.name(), edit.expected(), null);
    }

    private Effect schema(EntryName target, @Nullable Long expected, @Nullable ConfigSchemaRecord next) {
        if (expected != null) {
            AttachedSchema attached = context.view().schema(target);
            Attempt.expect("revision of the schema", target, attached == null ? 0 : attached.revision(), expected, "");
            attempt.command.whenModifiedAt(target.key(RecordKind.CONFIG_SCHEMA), expected);
        }
        return new Effect.Schema(target, next);
    }

    private Effect purge(Edit.Purge edit) {
        EntryName name = edit.name();
        StoredHead head = attempt.stored.head(name).orElseThrow(() -> ConfigKeyspaceReader.notFound(name));
        Attempt.expect("last version", name, head.record().getLastVersion(), edit.expected(), "");
        if (head.isLive()) {
            throw ConfigRequests.invalid(
                    "entry", name.toString(), "a deleted entry without a canary release; delete it first");
        }
        return new Effect.Purged(head, !context.copies().isCopy(name));
    }

    /** Applies the rules of the groups that Store interprets, such as traffic policies. */
    private void checkGroups() {
        Map<EntryName, ConfigEntry> contents = new LinkedHashMap<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Version made) {
                ConfigEntry version = made.version();
                ReleaseStep step = version.getCause() == ConfigCause.CONFIG_CAUSE_GRAY
                        ? ReleaseStep.START_CANARY
                        : ReleaseStep.REPLACE;
                attempt.harms.add(
                        Harm.LOST_PROTECTION,
                        context.validator().lostProtection(effect.name(), step, version.getDeleted() ? null : version));
                if (!version.getDeleted()) {
                    contents.put(effect.name(), version);
                }
            }
        }
        context.validator()
                .checkTogether(
                        attempt.caller,
                        attempt.method(),
                        contents,
                        attempt.command,
                        attempt.revision,
                        changes.has(Option.UNKNOWN_SERVICES));
    }

    /** New content has passed the schemas, which must stay as they are. A new schema must accept the content that stays. */
    private void checkSchemas() {
        Set<EntryName> replaced = changes.edits().stream()
                .filter(edit -> !edit.isSchema())
                .map(Edit::name)
                .collect(Collectors.toCollection(HashSet::new));
        replaced.stream()
                .map(EntryName::wholeGroup)
                .distinct()
                .forEach(group -> attempt.command.whenNonePutAfter(
                        group.groupPrefix(RecordKind.CONFIG_SCHEMA), attempt.revision));
        if (staging != null) {
            replaced.addAll(staging.earlierEntries());
        }
        for (Edit edit : schemaEdits()) {
            if (edit instanceof Edit.Attach attach && !changes.has(Option.COPY)) {
                SchemaViolations check = new SchemaViolations(attempt, attach);
                if (staging == null || staging.isLastStep()) {
                    violations.addAll(check.among(replaced));
                }
            }
        }
    }

    public List<Effect> effects() {
        return effects;
    }

    /** The new versions and the deletions, with plain content. */
    public Map<EntryName, ConfigEntry> versions() {
        Map<EntryName, ConfigEntry> versions = new LinkedHashMap<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Version made) {
                versions.put(made.name(), made.version());
            }
        }
        return versions;
    }

    /** A step of a staged release counts even without a change, because its release waits for it. */
    public boolean changesAnything() {
        return staging != null || !effects.stream().allMatch(Effect.None.class::isInstance);
    }

    /** The targets whose change needs approval. */
    public List<EntryName> ruled(ApprovalRules rules) {
        return effects.stream()
                .filter(effect -> !(effect instanceof Effect.None
                        || (effect instanceof Effect.Step step && step.needsNoApproval())))
                .map(Effect::name)
                .distinct()
                .sorted()
                .filter(rules::covers)
                .toList();
    }

    /** The harms that the change set does, with their descriptions. Only the caller may see them. */
    public Map<Harm, Set<String>> harms() {
        return changesAnything() ? attempt.harms.found() : Map.of();
    }

    /** The violations of the forced schemas. */
    List<ConfigViolation> violations() {
        return violations;
    }

    /** The check of references on the evaluation's view, with what it has read so far. */
    public ReferenceCheck referenceCheck() {
        return references.checker();
    }

    /** The operations of one effect, for a check of the quota. */
    public List<TxnOp> operations(Effect effect) {
        RecordCommand command = RecordCommand.by(attempt.caller);
        new Transaction(attempt, command, null).add(effect);
        return command.build().getTxn().getThenList();
    }

    /** Completes the attempt's command. Call it once, after the approval has been checked. */
    RecordCommand transaction(Clearance.@Nullable Stamp stamp) {
        Transaction transaction = new Transaction(attempt, attempt.command, stamp);
        effects.stream()
                .filter(effect -> staging == null || staging.add(effect))
                .forEach(transaction::add);
        references.markUses();
        if (changes.request() instanceof ConfigApplyRequest apply && apply.getUndoesRelease() != 0) {
            markRolledBack(apply.getUndoesRelease());
        }
        if (staging != null) {
            RecordCreator requester = stamp == null ? null : stamp.publisher();
            staging.writeTo(attempt.command, requester == null ? null : requester.principal());
        }
        return attempt.command;
    }

    /** Only a write of a release's own entries and schemas can mark it. */
    private void markRolledBack(long id) {
        String namespace = attempt.caller.namespace();
        StagedRelease undone = attempt.stored
                .release(namespace, id)
                .filter(release -> release.value().getState() == ConfigRelease.State.STATE_RELEASED
                        && !release.value().getRolledBack())
                .filter(release -> attempt.stored.changes(release).stream()
                        .map(change -> EntryName.of(namespace, change.getKey()))
                        .collect(Collectors.toSet())
                        .containsAll(Lists.transform(effects, Effect::name)))
                .orElseThrow(() -> new StoreException(
                        ErrorCode.VERSION_CONFLICT,
                        "undoes_release: " + id
                                + " (expected: a release of these entries that has not been rolled back)"));
        undone.replace(attempt.command, undone.value().toBuilder().setRolledBack(true));
    }

    Attempt attempt() {
        return attempt;
    }

    /** The harms that the request allows, as far as every reader of the entries may know them. */
    public List<String> allowedHarms() {
        return attempt.harms.warnings();
    }

    /** The warnings about references. Only the caller may see them. */
    public List<String> referenceWarnings() {
        return references.warnings();
    }

    /** All warnings for the author of the write, the most serious first. */
    public List<String> warnings() {
        List<String> all = Stream.of(referenceWarnings(), allowedHarms(), attempt.warnings)
                .flatMap(Collection::stream)
                .distinct()
                .toList();
        return all.size() <= MAX_WARNINGS
                ? all
                : Stream.concat(
                                all.stream().limit(MAX_WARNINGS - 1),
                                Stream.of("and " + (all.size() - MAX_WARNINGS + 1) + " more"))
                        .toList();
    }
}
