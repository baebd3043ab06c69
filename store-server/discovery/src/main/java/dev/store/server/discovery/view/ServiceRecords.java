package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The mutable records of one service and its instances. Used only by the view thread. */
final class ServiceRecords {

    private static final int LARGE = 500;
    /** This object, its snapshot with the summary, and their entries in the view's maps. */
    private static final int SIZE_BYTES = 568;

    private static final LiveInstance[] NO_INSTANCES = {};

    private final String name;
    private final CacheBudget cache;
    private final HealthCounts counts = new HealthCounts();

    /** The instances of the last snapshot, sorted by key. The snapshot shares the array, so it is replaced and never changed. */
    private LiveInstance[] instances = NO_INSTANCES;

    /** The records that changed since the last snapshot, and those of instances that are not registered; null if there are none. */
    private @Nullable NavigableMap<InstanceKey, InstanceRecords> pending;

    /** The instances before a reload. Unchanged ones are reused, so that a reload does not need twice the memory. */
    private LiveInstance[] beforeReload;

    private @Nullable ServiceRecord service;
    private long serviceRevision;

    /** The revision and the time of the newest record. Unlike a clock, that time is the same on all members. */
    private long writtenRevision;

    private long writtenAtMs;

    private boolean isProtected;
    private @Nullable Outline judged;
    private long lastChange;
    private long instanceBytes;
    private long replacedBytes;

    /**
     * Creates an empty set of records.
     *
     * @param before the records that are being replaced by a reload, if any
     */
    ServiceRecords(String name, CacheBudget cache, @Nullable ServiceRecords before) {
        this.name = before == null ? name : before.name;
        this.cache = cache;
        this.beforeReload = before == null ? NO_INSTANCES : before.instances;
    }

    /** Records for a dry run, which start from a snapshot and belong to no view. Any one thread may use them. */
    static ServiceRecords scratch(ServiceSnapshot snapshot, long nowMs) {
        ServiceRecords records = new ServiceRecords(snapshot.name(), new CacheBudget(() -> 0), null);
        records.instances = snapshot.instances().toArray(NO_INSTANCES);
        snapshot.instances().forEach(live -> records.count(live, 1));
        ServiceRecord.Builder service = ServiceRecord.newBuilder().setPolicy(snapshot.policy());
        if (snapshot.summary().hasFailover()) {
            service.setFailover(snapshot.summary().getFailover());
        }
        records.service = service.build();
        records.writtenAtMs = nowMs;
        return records;
    }

    String name() {
        return name;
    }

    /** Whether the service has neither an instance nor a policy. */
    boolean isUnused() {
        return instances.length == 0 && (service == null || !service.hasPolicy());
    }

    long serviceRevision() {
        return serviceRevision;
    }

    /**
     * Estimates the heap usage. Changes of instances count from the next snapshot. Unused services must not keep live ones out, and
     * are limited by their number instead.
     */
    long sizeBytes() {
        return isUnused() ? 0 : SIZE_BYTES + instanceBytes + name.length();
    }

    /** The memory of the instances that the last snapshot has replaced or removed. */
    long replacedBytes() {
        return replacedBytes;
    }

    void apply(RecordKind kind, ByteString key, @Nullable KeyRecord current, long revision, long atMs) {
        lastChange = Math.max(lastChange, revision);
        if (current != null && revision >= writtenRevision) {
            writtenRevision = revision;
            writtenAtMs = current.modifiedAtMs();
        }
        try {
            if (kind == RecordKind.SERVICE) {
                service = current == null ? null : ServiceRecord.parseFrom(current.value());
                serviceRevision = revision;
                return;
            }
            // All keys share the name of the service, which is not the stored one for a copy.
            List<String> parts = RecordKey.parts(key, 3);
            InstanceKey instance = new InstanceKey(name, parts.get(1), parts.get(2));
            LiveInstance earlier = find(beforeReload, instance);
            InstanceRecords of = open(earlier == null ? instance : earlier.key());
            switch (kind) {
                case INSTANCE -> of.applyDefinition(current);
                case HEARTBEAT -> of.applyHeartbeat(current, atMs);
                default -> {
                    String check = RecordKey.parts(key, 4).get(3);
                    if (current == null) {
                        of.applyCheckDeletion(check, revision, atMs);
                    } else {
                        of.applyCheck(check, CheckRecord.parseFrom(current.value()), current);
                    }
                }
            }
            if (earlier != null) {
                of.shareDefinition(earlier);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("record of service " + name + " cannot be parsed: " + kind, e);
        }
    }

    /** Makes the next snapshot rebuild an instance, because its node has changed at this revision. */
    void nodeChanged(InstanceKey key, long revision) {
        open(key);
        lastChange = Math.max(lastChange, revision);
    }

    private InstanceRecords open(InstanceKey key) {
        if (pending == null) {
            pending = new TreeMap<>();
        }
        return pending.computeIfAbsent(key, absent -> {
            LiveInstance live = find(instances, key);
            return live == null ? new InstanceRecords(key) : new InstanceRecords(live);
        });
    }

    private static @Nullable LiveInstance find(LiveInstance[] sorted, InstanceKey key) {
        int index = ServiceSnapshot.indexOf(Arrays.asList(sorted), key);
        return index < 0 ? null : sorted[index];
    }

    /**
     * Builds a snapshot; null if the service has neither a record nor instances.
     *
     * @param nodes the records of all nodes; null if there are none
     */
    @Nullable
    ServiceSnapshot snapshot(long revision, @Nullable ServiceSnapshot nodes) {
        beforeReload = NO_INSTANCES;
        replacedBytes = 0;
        mergePending(revision, nodes);
        if (service == null && instances.length == 0) {
            return null;
        }
        ServiceRecord known = service == null ? ServiceRecord.getDefaultInstance() : service;
        Outline outline = outline(known.getPolicy());
        if (outline == null || !outline.equals(judged)) {
            isProtected = counts.hasFailures() && protect(known.getPolicy());
        }
        judged = outline;
        mergePending(revision, nodes);
        ServiceSummary.Builder summary =
                counts.summary().setProtected(isProtected).setService(name).setLastChangeRevision(lastChange);
        if (known.hasPolicy()) {
            summary.setPolicy(known.getPolicy());
        }
        if (known.hasFailover()) {
            summary.setFailover(known.getFailover());
        }
        return new ServiceSnapshot(
                summary.build(),
                Collections.unmodifiableList(Arrays.asList(instances)),
                counts.hasActiveChecks(),
                cache);
    }

    /**
     * A large service to the nearest percent and second. Its protection is judged only when this changes, because each instance
     * expires in a revision of its own, and a judgment sorts all instances.
     */
    private record Outline(int steps, int criticalSteps, int drainingSteps, long second, ServicePolicy policy) {}

    /** Null for a service that is judged at every change. */
    private @Nullable Outline outline(ServicePolicy policy) {
        if (instances.length < LARGE || !counts.hasFailures()) {
            return null;
        }
        int step = instances.length / 100;
        ServiceSummary.Builder now = counts.summary();
        return new Outline(
                instances.length / step,
                now.getCritical() / step,
                now.getDraining() / step,
                writtenAtMs / 1_000,
                policy);
    }

    /** Returns whether the service is protected, and marks the failed instances that protection does not cover. */
    private boolean protect(ServicePolicy policy) {
        Predicate<LiveInstance> covered = MassFailure.find(Arrays.asList(instances), policy, writtenAtMs);
        // The instances on a node would inherit its mark.
        if (!name.equals(Instances.NODES)) {
            for (LiveInstance live : instances) {
                boolean uncovered = covered != null && live.failure() != null && !covered.test(live);
                if (uncovered != live.uncovered()) {
                    open(live.key()).setUncovered(uncovered);
                }
            }
        }
        return covered != null;
    }

    private void mergePending(long revision, @Nullable ServiceSnapshot nodes) {
        if (pending != null) {
            merge(pending.values(), revision, name.equals(Instances.NODES) ? null : nodes);
            pending = pending.isEmpty() ? null : pending;
        }
    }

    /** Moves changed records, in key order, into a new array. The instances between them are copied in blocks, and not visited. */
    private void merge(Collection<InstanceRecords> changed, long revision, @Nullable ServiceSnapshot nodes) {
        LiveInstance[] merged = new LiveInstance[instances.length + changed.size()];
        int from = 0;
        int size = 0;
        for (Iterator<InstanceRecords> each = changed.iterator(); each.hasNext(); ) {
            InstanceRecords records = each.next();
            int index = ServiceSnapshot.indexOf(Arrays.asList(instances), records.key());
            int block = (index < 0 ? -index - 1 : index) - from;
            System.arraycopy(instances, from, merged, size, block);
            from += block;
            size += block;
            LiveInstance built = records.build(revision, nodes, cache);
            if (index >= 0) {
                retire(instances[from++]);
            }
            if (built != null) {
                merged[size++] = built;
                count(built, 1);
                includeLastChangeOf(built.details().node());
            }
            if (built != null || records.isEmpty()) {
                each.remove();
            }
        }
        System.arraycopy(instances, from, merged, size, instances.length - from);
        size += instances.length - from;
        instances = size == merged.length ? merged : Arrays.copyOf(merged, size);
    }

    private void retire(LiveInstance old) {
        count(old, -1);
        old.evict();
        // An old instance also holds the old state of its node.
        LiveInstance node = old.details().node();
        replacedBytes += old.sizeBytes() + (node == null ? 0 : node.sizeBytes());
    }

    private void count(LiveInstance instance, int change) {
        counts.add(instance, change);
        instanceBytes += change * instance.sizeBytes();
    }

    private void includeLastChangeOf(@Nullable LiveInstance node) {
        if (node != null) {
            lastChange = Math.max(lastChange, node.modRevision());
            node.checks().forEach(check -> lastChange = Math.max(lastChange, check.getModRevision()));
        }
    }
}
