package dev.store.server.regions.configuration;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigOrigin;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.reference.ReferenceGraph;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.regions.copy.CopiedData;
import dev.store.server.regions.copy.WentBack;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Sends the changes of the selected groups to another region. A round has the differences to one revision. */
final class ConfigExporter implements CopiedData.Exporter {

    private static final String METHOD = RegionsGrpc.getExportMethod().getFullMethodName();

    /** Adds one difference to a response, and returns its size. */
    private interface Difference {
        int addTo(RegionExportResponse.Builder response, KeyspaceView view);
    }

    private final ConfigContext context;
    private final Replica replica;
    private final String region;
    private final Caller caller;
    private final RegionSelection selection;

    // What the receiver has once the queue is empty: the revision of each entry's version, and the checksum of each
    // schema.
    private final Map<EntryName, Long> entries = new HashMap<>();
    private final Map<EntryName, Long> schemas = new HashMap<>();

    private final Deque<Difference> queue = new ArrayDeque<>();
    private final RegionReports reports;
    private long comparedAt = -1;

    ConfigExporter(ConfigContext context, Replica replica, String region, Caller caller, RegionSelection selection) {
        this.context = context;
        this.replica = replica;
        this.region = region;
        this.caller = caller;
        this.selection = selection;
        this.reports = new RegionReports(context, caller.namespace(), selection.getGroupsList());
    }

    @Override
    public void know(List<KnownCopy> known, RegionExportResponse.Builder response) {
        try (KeyspaceView view = replica.view()) {
            for (KnownCopy copy : known) {
                String[] parts = copy.getName().split("/", 2);
                if (parts.length < 2 || !selection.getGroupsList().contains(parts[0])) {
                    throw ConfigRequests.invalid(
                            "known", ConfigRequests.abbreviate(copy.getName()), "a name in a selected group");
                }
                EntryName name = ConfigRequests.entryOrGroup(caller.namespace(), parts[0], parts[1]);
                EntryState state = copy.getSchema() ? null : context.view().entry(name);
                if (!copy.getSchema()
                        && copy.getVersion() != 0
                        && hasLost(new ConfigKeyspaceReader(view), name, copy)) {
                    throw WentBack.error(region);
                }
                if (copy.getSchema() ? context.view().schema(name) != null : state != null) {
                    (copy.getSchema() ? schemas : entries).put(name, copy.getVersion());
                } else {
                    (copy.getSchema() ? schema(name, ConfigSchema.getDefaultInstance()) : missing(name))
                            .addTo(response, view);
                }
            }
        }
    }

    /**
     * Whether this history lacks a version that it once gave to the copy. Revisions alone cannot show that, because a source on an old
     * disk uses them again. An entry that it does not have at all is merely {@linkplain #missing absent}.
     */
    private static boolean hasLost(ConfigKeyspaceReader stored, EntryName name, KnownCopy copy) {
        long number = stored.find(name).map(ConfigRecord::getNewestVersion).orElse(0L);
        ConfigEntry newest = stored.findVersion(name, number).orElse(null);
        if (newest == null) {
            return false;
        }
        // A copy of release 0.4.0 sends no number.
        ConfigEntry same = newest.getRevision() == copy.getVersion()
                ? newest
                : stored.findVersion(name, copy.getNumber()).orElse(null);
        return newest.getRevision() < copy.getVersion()
                || number < copy.getNumber()
                || (same != null
                        && (same.getRevision() != copy.getVersion()
                                || same.getPublishedAtMs() != copy.getPublishedAtMs()));
    }

    @Override
    public boolean compare() {
        long changedAt = context.view().groupRevisions().lastChange(caller.namespace(), selection.getGroupsList());
        if (changedAt == comparedAt) {
            return false;
        }
        long reached = context.records().reached();
        GroupStates now = GroupStates.of(context.view(), caller.namespace(), selection.getGroupsList());
        if (now.promoting()) {
            return false;
        }
        comparedAt = changedAt;
        long revision = Math.max(reached, now.changedAt());
        List<EntryName> changed = new ArrayList<>();
        forget(schemas, now.schemas(), name -> schema(name, ConfigSchema.getDefaultInstance()));
        now.entries().forEach((name, entry) -> {
            long known = Objects.requireNonNullElse(entries.put(name, entry.getRevision()), 0L);
            if (known > entry.getRevision()) {
                throw WentBack.error(region);
            }
            if (known != entry.getRevision()) {
                changed.add(name);
            }
        });
        try (KeyspaceView view = replica.view()) {
            targetsFirst(changed, context.references().graph(view))
                    .forEach(name -> queue.add(
                            version(name, Objects.requireNonNull(now.entries().get(name)), revision)));
        }
        forget(entries, now.entries(), this::missing);
        now.schemas().forEach((name, schema) -> {
            if (!Objects.equals(schemas.put(name, GroupStates.checksum(schema)), GroupStates.checksum(schema))) {
                queue.add(schema(name, schema));
            }
        });
        return !queue.isEmpty();
    }

    /** Orders entries so that each follows those that it refers to. The copy writes a large round in parts, and each must resolve. */
    private static Set<EntryName> targetsFirst(List<EntryName> changed, ReferenceGraph graph) {
        Set<EntryName> all = Set.copyOf(changed);
        Traverser<EntryName> targets = Traverser.forGraph(name -> graph.knownReferences(name).stream()
                .map(Reference::target)
                .filter(all::contains)
                .toList());
        return all.size() < 2 ? all : ImmutableSet.copyOf(targets.depthFirstPostOrder(changed));
    }

    private void forget(Map<EntryName, Long> sent, Map<EntryName, ?> present, Function<EntryName, Difference> removal) {
        for (EntryName name : List.copyOf(Sets.difference(sent.keySet(), present.keySet()))) {
            sent.remove(name);
            queue.add(removal.apply(name));
        }
    }

    /** @param revision that of the round. The retention can remove the version before a slow link has carried it. */
    private Difference version(EntryName name, ConfigEntry newest, long revision) {
        long number = newest.getVersion();
        if (newest.getSecret() && !selection.getSecretGroupsList().contains(name.group())) {
            return (response, view) -> add(
                    response,
                    ConfigEntry.newBuilder()
                            .setKey(name.toKey())
                            .setMasked(true)
                            .build());
        }
        return (response, view) -> {
            ConfigKeyspaceReader now = new ConfigKeyspaceReader(view);
            ConfigKeyspaceReader then = new ConfigKeyspaceReader(view, revision);
            // The plain history of an entry ends when it becomes secret.
            ConfigKeyspaceReader stored =
                    now.findVersion(name, number).isPresent() || (!newest.getSecret() && then.hasBecomeSecret(name))
                            ? now
                            : then;
            return add(
                    response,
                    exported(context.secrets().reveal(caller, METHOD, stored, name, stored.version(name, number))));
        };
    }

    /** Only a recorded deletion is one. An entry that was purged, or that this history never had, is merely absent. */
    private Difference missing(EntryName name) {
        return (response, view) -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            ConfigRecord head = stored.find(name).orElse(ConfigRecord.getDefaultInstance());
            if (head.getNewestVersion() == 0) {
                response.addAbsent(name.toKey());
                return name.toKey().getSerializedSize();
            }
            // If the entry has been published again meanwhile, the next round sends it.
            ConfigEntry deletion = stored.findVersion(name, head.getNewestVersion())
                    .filter(ConfigEntry::getDeleted)
                    .orElse(ConfigEntry.newBuilder()
                            .setKey(name.toKey())
                            .setDeleted(true)
                            .build());
            return add(response, exported(deletion));
        };
    }

    private ConfigEntry exported(ConfigEntry version) {
        ConfigEntry.Builder entry = version.toBuilder()
                .setMasked(false)
                .clearFromAddress()
                .clearCanarySteps()
                .setOrigin(ConfigOrigin.newBuilder()
                        .setRegion(region)
                        .setVersion(version.getVersion())
                        .setRevision(version.getRevision())
                        .setPublishedAtMs(version.getPublishedAtMs())
                        .setPrincipal(version.getPrincipal())
                        .setRelease(version.getRelease()));
        // A canary version can be approved at a later step.
        version.getCanaryStepsList().stream()
                .filter(ConfigCanaryStep::hasReview)
                .forEach(step -> entry.setReview(step.getReview()));
        return entry.build();
    }

    private static int add(RegionExportResponse.Builder response, ConfigEntry entry) {
        response.addEntries(entry);
        return entry.getSerializedSize();
    }

    private static Difference schema(EntryName name, ConfigSchema schema) {
        return (response, view) -> {
            response.addSchemas(schema.toBuilder().setGroup(name.group()).setName(name.name()));
            if (new StoredRules(view, name.namespace()).includes(name.group())
                    && !response.getReviewedGroupsList().contains(name.group())) {
                response.addReviewedGroups(name.group());
            }
            return schema.getSerializedSize() + name.toKey().getSerializedSize();
        };
    }

    @Override
    public boolean fill(RegionExportResponse.Builder response) {
        if (queue.isEmpty()) {
            return false;
        }
        try (KeyspaceView view = replica.view()) {
            long bytes = 0;
            while (!queue.isEmpty() && bytes < CopiedData.RESPONSE_BYTES) {
                bytes += queue.remove().addTo(response, view);
            }
        }
        return !queue.isEmpty();
    }

    @Override
    public void noteReleases(String copy, Map<Long, ConfigRegionRelease> reported) {
        reports.note(copy, reported);
    }

    @Override
    public int size() {
        return entries.size() + schemas.size();
    }
}
