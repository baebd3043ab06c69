package dev.store.server.regions.configuration;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.Message;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigOrigin;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportResponse;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.regions.copy.CopiedData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the changes of another region's groups, and releases them at the end of a round. A group whose changes this cluster refuses is
 * held as a whole, and tried again, while the others go on.
 */
final class ConfigImporter implements CopiedData.Importer {

    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_KEPT = 100;

    /** A round with more content than this is released in several parts. */
    private static final long MAX_PENDING_BYTES = Runtime.getRuntime().maxMemory() / 32;

    private final ConfigContext context;
    private final ImportFence fence;
    private final CopyRelease release;
    private final CopyTrials trials;
    private final String namespace;

    // The changes that are not released yet.
    private final Map<EntryName, ConfigEntry> entries = new TreeMap<>();
    private final Map<EntryName, ConfigSchema> schemas = new TreeMap<>();

    private final Set<String> reviewedGroups = new HashSet<>();

    /** The entries that the source no longer provides, and why. */
    private final Map<EntryName, String> kept = new TreeMap<>();

    /** For a group with unreleased changes: the groups that were published together with those, and itself. */
    private final Map<String, Set<String>> tied = new HashMap<>();

    /** The state of the home's staged releases here, by their ids there, as far as it has changed since the last request. */
    private final Map<Long, ConfigRegionRelease> reports = new HashMap<>();

    /** Whether a staged release is trying some of the changes. */
    private boolean trying;

    private String held = "";
    private boolean changed;
    private long triedAt;
    private long triedNanos;

    ConfigImporter(ConfigContext context, Quotas quotas, ImportFence fence) {
        this.context = context;
        this.fence = fence;
        this.namespace = fence.id().namespace();
        this.release = new CopyRelease(context, quotas, fence, reviewedGroups);
        this.trials = new CopyTrials(context, fence);
    }

    @Override
    public List<KnownCopy> known() {
        GroupStates local =
                GroupStates.of(context.view(), namespace, fence.selection().getGroupsList());
        // What an earlier stream has brought is not sent again, except schemas and what is missing there.
        Map<EntryName, ConfigOrigin> origins = new TreeMap<>();
        local.entries()
                .forEach((name, entry) -> origins.put(
                        name, fence.isAccepted(name.group()) ? ConfigOrigin.getDefaultInstance() : entry.getOrigin()));
        entries.values().removeIf(ConfigEntry::getDeleted);
        entries.forEach((name, entry) -> origins.put(name, entry.getOrigin()));
        schemas.clear();
        kept.clear();
        changed = true;
        List<KnownCopy> known = new ArrayList<>(local.knownSchemas());
        origins.forEach((name, origin) -> known.add(KnownCopy.newBuilder()
                .setName(name.toString())
                .setVersion(origin.getRevision())
                .setNumber(origin.getVersion())
                .setPublishedAtMs(origin.getPublishedAtMs())
                .build()));
        return known;
    }

    @Override
    public boolean outlastsStream() {
        return true;
    }

    @Override
    public void apply(RegionExportResponse response) {
        for (ConfigEntry entry : response.getEntriesList()) {
            EntryName name = selected(entry.getKey());
            if (entry.getMasked()) {
                keep(name, "is now a secret there, which the import does not copy");
            } else {
                kept.remove(name);
                entries.put(name, entry);
            }
        }
        response.getAbsentList().forEach(key -> keep(selected(key), "is missing there, without a recorded deletion"));
        for (ConfigSchema schema : response.getSchemasList()) {
            ConfigKey key = ConfigKey.newBuilder()
                    .setGroup(schema.getGroup())
                    .setName(schema.getName())
                    .build();
            schemas.put(selected(key), schema);
            reviewedGroups.remove(schema.getGroup());
        }
        reviewedGroups.addAll(response.getReviewedGroupsList());
        if (response.getMore() && pendingBytes() > MAX_PENDING_BYTES) {
            releasePart();
        }
        if (!held.isEmpty() && pendingBytes() > 2 * MAX_PENDING_BYTES) {
            throw new StoreException(ErrorCode.LINK_FAILED, held);
        }
    }

    private EntryName selected(ConfigKey key) {
        if (!fence.selection().getGroupsList().contains(key.getGroup())) {
            throw new StoreException(ErrorCode.LINK_FAILED, "the source sent a group that is not selected");
        }
        changed = true;
        return ConfigRequests.entryOrGroup(namespace, key.getGroup(), key.getName());
    }

    /** Absence is not deletion, unless an operator has seen it and agreed. */
    private void keep(EntryName name, String reason) {
        entries.remove(name);
        if (fence.isAccepted(name.group())) {
            ConfigOrigin origin =
                    ConfigOrigin.newBuilder().setRegion(fence.id().region()).build();
            entries.put(
                    name,
                    ConfigEntry.newBuilder()
                            .setKey(name.toKey())
                            .setDeleted(true)
                            .setOrigin(origin)
                            .build());
        } else if (context.view().entry(name) != null) {
            kept.put(name, reason);
        }
    }

    private long pendingBytes() {
        return Stream.<Message>concat(entries.values().stream(), schemas.values().stream())
                .mapToLong(Message::getSerializedSize)
                .sum();
    }

    @Override
    public String finishRound() {
        boolean mayPass =
                GroupStates.revision(context.view()) != triedAt || System.nanoTime() - triedNanos > RETRY_NANOS;
        if (changed || trying || (!held.isEmpty() && mayPass)) {
            release();
        }
        return held;
    }

    /** Frees memory during a round. Deletions wait for its end, because the new versions of their users may not have arrived. */
    private void releasePart() {
        Map<EntryName, ConfigEntry> deletions = new TreeMap<>(Maps.filterValues(entries, ConfigEntry::getDeleted));
        // A staged release must be tried as a whole. Its home has held it in memory too.
        if (trials.stages(entries) == null) {
            entries.keySet().removeAll(deletions.keySet());
            try {
                release();
            } finally {
                entries.putAll(deletions);
                changed = true;
            }
        }
    }

    /** Tries all groups together first, and then those that no publication ties to a held one. */
    private void release() {
        changed = false;
        trying = false;
        triedAt = GroupStates.revision(context.view());
        Set<String> groups = pendingGroups();
        held = "";
        // A group that is being tried must not delay the others.
        boolean apart = entries.values().stream().anyMatch(ConfigEntry::hasStages);
        if (!groups.isEmpty() && (apart || (!release(groups) && groups.size() > 1))) {
            Set<Set<String>> units = tie(groups);
            while (units.removeIf(this::release)) {
                held = "";
            }
        }
        tied.keySet().retainAll(pendingGroups());
        triedNanos = System.nanoTime();
    }

    /** Returns the smallest sets of groups that can be released apart. A tie outlasts the versions that made it. */
    private Set<Set<String>> tie(Set<String> groups) {
        groups.forEach(group -> tied.putIfAbsent(group, Set.of(group)));
        Map<Long, String> byWrite = new HashMap<>();
        entries.forEach((name, entry) -> {
            // The versions of a large staged release have several revisions.
            long write = entry.getOrigin().getRelease() != 0
                    ? -entry.getOrigin().getRelease()
                    : entry.getOrigin().getRevision();
            String other = write == 0 ? null : byWrite.putIfAbsent(write, name.group());
            Set<String> own = tied.getOrDefault(name.group(), Set.of());
            if (other != null && !own.contains(other)) {
                Set<String> both = new TreeSet<>(Sets.union(own, tied.getOrDefault(other, Set.of())));
                both.forEach(group -> tied.put(group, both));
            }
        });
        return groups.stream().map(tied::get).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Set<String> pendingGroups() {
        return Stream.concat(entries.keySet().stream(), dueSchemas().keySet().stream())
                .map(EntryName::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A schema has no recorded deletion, so its removal waits as long as entries of its group are merely absent. */
    private Map<EntryName, ConfigSchema> dueSchemas() {
        Set<String> doubtful = kept.keySet().stream().map(EntryName::group).collect(Collectors.toSet());
        return Maps.filterValues(
                schemas, schema -> !schema.getSchema().isEmpty() || !doubtful.contains(schema.getGroup()));
    }

    private boolean release(Set<String> groups) {
        Map<EntryName, ConfigEntry> someEntries = Maps.filterKeys(entries, name -> groups.contains(name.group()));
        Map<EntryName, ConfigSchema> someSchemas = Maps.filterKeys(dueSchemas(), name -> groups.contains(name.group()));
        try {
            return release(groups, someEntries, someSchemas);
        } catch (StoreException | CompletionException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            if (error.code().outcome() != ErrorCode.Outcome.DEFINITE) {
                throw e;
            }
            changed |= error.code().retryable();
            held = "group " + String.join(", ", groups) + " is held: " + explain(error);
            report(someEntries.values(), ConfigRelease.State.STATE_PREPARING, held);
            return false;
        }
    }

    /**
     * Writes what is due, and removes it from the maps. The versions of a failed trial stay, until the home replaces one of them or an
     * operator accepts them. Other entries of their groups go on meanwhile, so that a password can still be rotated.
     */
    private boolean release(
            Set<String> groups, Map<EntryName, ConfigEntry> pending, Map<EntryName, ConfigSchema> pendingSchemas) {
        if (pending.values().stream().anyMatch(ConfigEntry::hasStages)) {
            releaseAhead(trials.independent(pending));
        }
        Set<EntryName> failed = new HashSet<>();
        boolean accepted = groups.stream().anyMatch(fence::isAccepted);
        for (CopyTrials.Trial trial : trials.of(pending)) {
            ConfigRelease local = trial.release().value();
            List<ConfigEntry> tried =
                    trial.versions().stream().map(pending::get).toList();
            if (!trial.release().isFinished()) {
                if (trial.current()) {
                    // The home learns of the end only when the versions are the newest ones here, or gone.
                    report(
                            tried,
                            ConfigRelease.State.STATE_RUNNING,
                            local.getStage() == 0
                                    ? local.getStatus()
                                    : "stage " + local.getStage() + " of "
                                            + local.getStages().getStagesCount()
                                            + (local.getStatus().isEmpty() ? "" : ": " + local.getStatus()));
                } else if (trial.release().isUndecided()) {
                    trials.supersede(trial);
                    report(
                            trials.versions(trial),
                            ConfigRelease.State.STATE_ABORTED,
                            "newer versions arrived before it had passed");
                }
                trying = true;
                return false;
            } else if (trial.hasFailed() && trial.current() && !accepted) {
                failed.addAll(trial.versions());
                report(tried, ConfigRelease.State.STATE_ABORTED, local.getStatus());
                held = "group " + String.join(", ", groups) + " keeps its old versions of " + some(trial.versions())
                        + ", because release "
                        + local.getId() + " failed here: " + local.getStatus() + "; release a fix in region "
                        + fence.id().region() + ", or run \"store region resume "
                        + fence.id().region() + " --accept\"";
            }
        }
        Map<EntryName, ConfigEntry> due = Maps.filterKeys(pending, name -> !failed.contains(name));
        // The schemas may belong to the failed versions.
        if (release.write(due, failed.isEmpty() ? pendingSchemas : Map.of(), trials.stages(due))) {
            report(due.values(), ConfigRelease.State.STATE_RUNNING, "");
            trying = true;
            return false;
        }
        report(
                due.values(),
                ConfigRelease.State.STATE_RELEASED,
                failed.isEmpty()
                        ? trials.remark(due.keySet())
                        : "but it still keeps its old versions of " + some(failed) + ", which have failed there");
        due.clear();
        if (failed.isEmpty()) {
            pendingSchemas.clear();
        }
        return failed.isEmpty();
    }

    /** Lets ordinary publications pass a staged release, unless they refer to its values, or need stages themselves. */
    private void releaseAhead(Map<EntryName, ConfigEntry> independent) {
        try {
            if (!independent.isEmpty() && trials.stages(independent) == null) {
                release.write(independent, Map.of(), null);
                independent.clear();
            }
        } catch (StoreException | CompletionException e) {
            if (GrpcErrors.fromGrpc(e).code() != ErrorCode.PLACEHOLDER_UNRESOLVED) {
                throw e;
            }
        }
    }

    private static String some(Set<EntryName> names) {
        return Collections.min(names) + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "");
    }

    private void report(Collection<ConfigEntry> versions, ConfigRelease.State state, String status) {
        versions.stream()
                .map(version -> version.getOrigin().getRelease())
                .filter(id -> id != 0)
                .forEach(id -> reports.put(
                        id,
                        ConfigRegionRelease.newBuilder()
                                .setState(state)
                                .setStatus(status)
                                .build()));
    }

    @Override
    public Map<Long, ConfigRegionRelease> takeReports() {
        // The home keeps only its latest releases.
        Map<Long, ConfigRegionRelease> taken = reports.entrySet().stream()
                .sorted(Map.Entry.<Long, ConfigRegionRelease>comparingByKey().reversed())
                .limit(Limits.CONFIG_STAGED_RELEASES)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        reports.clear();
        return taken;
    }

    @Override
    public boolean isTrying() {
        return trying;
    }

    /** The advice for a publisher, which follows the cause, does not apply to a copy. */
    private static String explain(StoreException error) {
        String message = String.valueOf(error.getMessage());
        return error.code() == ErrorCode.PLACEHOLDER_UNRESOLVED
                ? message.replaceFirst("; to make the change anyway.*", "")
                        + "; publish or import the missing entry here, and a secret with --secrets"
                : message;
    }

    @Override
    public List<String> kept() {
        return Stream.concat(
                        kept.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue()),
                        schemas.values().stream()
                                .map(schema -> "schema " + PlanSource.name(schema) + " is missing there"))
                .limit(MAX_KEPT)
                .toList();
    }
}
