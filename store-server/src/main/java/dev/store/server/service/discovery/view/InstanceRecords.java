package dev.store.server.service.discovery.view;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.core.records.Instances;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The mutable records of one instance: definition, heartbeat and check results. Used only by the view thread. */
final class InstanceRecords {
    /**
     * The result of a check.
     *
     * @param stored false if the record has expired with its lease, and this result was derived from the expiry
     */
    private record CheckResult(CheckRecord value, long revision, long atMs, long leaseId, boolean stored) {
        long sinceMs() {
            return value.getSinceMs() == 0 ? atMs : value.getSinceMs();
        }
    }

    private static final String EXPIRED = "TTL expired";

    private final InstanceKey key;

    /** The last result of each check, by name. A result that is not stored belongs to a check with a TTL. */
    private final Map<String, CheckResult> checks = new TreeMap<>();

    /** The registration; null if the instance is not registered. */
    private @Nullable InstanceRecord definition;

    /** The revisions and times of the registration, without its value; null exactly if definition is. */
    private @Nullable KeyRecord definitionRecord;

    /** The record on the instance's lease; null if the instance is persistent or the lease has expired. */
    private @Nullable KeyRecord heartbeat;

    /** The state of the node that the instance runs on; null if the node has no record. */
    private @Nullable LiveInstance node;

    /** When this view last saw the heartbeat record disappear; 0 if it has not. */
    private long expiredAtMs;

    /** The revision since which this view has shown the instance as critical; 0 if it is not critical. */
    private long criticalRevision;

    /** The state that was built from the fields above. Every change of a record or of the node resets it to null. */
    private @Nullable LiveInstance cachedState;

    InstanceRecords(InstanceKey key) {
        this.key = key;
    }

    InstanceKey key() {
        return key;
    }

    /** The definition, if it was written at this revision; otherwise null. */
    @Nullable
    InstanceRecord definitionAt(long modRevision) {
        KeyRecord record = definitionRecord;
        return record != null && record.modRevision() == modRevision ? definition : null;
    }

    /**
     * Estimates the heap usage, including the encoded form and its share of cached responses. The constants were
     * measured.
     */
    long sizeBytes() {
        InstanceRecord value = definition;
        long bytes = 1_600 + (value == null ? 0 : value.getSerializedSize() * 9L / 4);
        if (value != null) {
            Instance instance = value.getInstance();
            // Short tags, metadata and checks need far more as objects than encoded.
            bytes += 50L * Math.max(0, instance.getTagsCount() + instance.getMetadataCount() - 16)
                    + 100L * instance.getAdapterFieldsCount()
                    + 200L * instance.getChecksCount();
        }
        for (CheckResult result : checks.values()) {
            bytes += 300 + 3L * result.value.getOutput().length();
        }
        return bytes;
    }

    /** Applies the instance's record. Both arguments are null if it was deleted. */
    void applyDefinition(@Nullable InstanceRecord value, @Nullable KeyRecord record) {
        if (value == null) {
            // A later registration is a new instance, even with the same name.
            criticalRevision = 0;
            expiredAtMs = 0;
        }
        // A check whose expiry is not recorded yet has no record whose deletion would remove its result, so remove it
        // here.
        checks.entrySet()
                .removeIf(check -> !check.getValue().stored
                        && (value == null || CheckStates.ttlMs(value.getInstance(), check.getKey()) == 0));
        definition = value;
        definitionRecord = record == null ? null : record.withoutValue();
        cachedState = null;
    }

    /**
     * Applies the heartbeat record; null if it was deleted.
     *
     * @param atMs the time of the change; 0 while the view is loading
     */
    void applyHeartbeat(@Nullable KeyRecord record, long atMs) {
        if (record == null && heartbeat != null) {
            expiredAtMs = atMs;
        }
        heartbeat = record;
        cachedState = null;
    }

    /** Applies the record of a check. */
    void applyCheck(String name, CheckRecord value, KeyRecord record) {
        checks.put(name, new CheckResult(value, record.modRevision(), record.modifiedAtMs(), record.leaseId(), true));
        cachedState = null;
    }

    /**
     * Applies the deletion of a check's record. A command that removes a check writes the instance first, so a check
     * that still has a TTL here has expired.
     */
    void applyCheckDeletion(String name, long revision, long atMs) {
        CheckResult last = checks.remove(name);
        InstanceRecord value = definition;
        if (last != null && value != null && CheckStates.ttlMs(value.getInstance(), name) > 0) {
            String output = last.value.getOutput();
            CheckRecord expired = CheckRecord.newBuilder()
                    .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                    .setOutput(CheckStates.truncate(
                            output.isEmpty() ? EXPIRED : EXPIRED + " (last output before timeout follows): " + output))
                    .setSinceMs(last.value.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL ? last.sinceMs() : atMs)
                    .setNeverWell(last.value.getNeverWell())
                    .build();
            checks.put(name, new CheckResult(expired, revision, atMs, 0, false));
        }
        cachedState = null;
    }

    /** The node that it runs on; null if it is not registered. */
    @Nullable
    String host() {
        InstanceRecord value = definition;
        return value == null ? null : Instances.host(value.getInstance());
    }

    /** Sets the state of the instance's node; null if the node has no record. */
    void setNode(@Nullable LiveInstance state) {
        node = state;
        cachedState = null;
    }

    boolean isEmpty() {
        return definition == null && heartbeat == null && checks.isEmpty();
    }

    /**
     * The current state of the instance; null if it is not registered. Returns the same object until something changes.
     *
     * @param revision the revision that the records show
     */
    @Nullable
    LiveInstance currentState(long revision) {
        LiveInstance cached = cachedState;
        InstanceRecord value = definition;
        KeyRecord record = definitionRecord;
        if (cached != null || value == null || record == null) {
            return cached;
        }
        Instance instance = value.getInstance();
        List<CheckState> states = states(instance, record);
        HealthStatus status = CheckStates.worst(states);
        if (status != HealthStatus.HEALTH_STATUS_CRITICAL) {
            criticalRevision = 0;
        } else if (criticalRevision == 0) {
            criticalRevision = revision;
        }
        InstanceState state = InstanceState.newBuilder()
                .setInstance(instance)
                .setStatus(status)
                .setSinceMs(since(states, status, record))
                .addAllChecks(states)
                .setCreateRevision(record.createRevision())
                .setModRevision(record.modRevision())
                .setRegisteredAtMs(record.createdAtMs())
                .setModifiedBy(record.modifiedBy())
                .setFromAddress(value.getFromAddress())
                .setFromInterface(value.getFromInterface())
                .build();
        Map<String, LiveInstance.StoredCheck> stored = new HashMap<>();
        checks.forEach((name, result) -> {
            if (result.stored) {
                stored.put(name, new LiveInstance.StoredCheck(result.revision, result.leaseId));
            }
        });
        boolean heartbeatExpired = instance.getTtlMs() > 0 && heartbeat == null;
        LiveInstance built = new LiveInstance(
                key,
                value.getRegistration(),
                state,
                heartbeat == null ? 0 : heartbeat.leaseId(),
                criticalRevision,
                heartbeatExpired && !checks.containsKey(InstanceKey.HEARTBEAT),
                stored);
        built = built.withVisibleState(onNode(CheckStates.withoutSecrets(state)), node);
        cachedState = built;
        return built;
    }

    private InstanceState onNode(InstanceState own) {
        InstanceState host = node == null ? null : node.state();
        if (host == null) {
            return own;
        }
        InstanceState.Builder state = own.toBuilder().setNode(host);
        if (host.getStatusValue() > own.getStatusValue()) {
            state.setStatus(host.getStatus()).setSinceMs(host.getSinceMs());
        }
        if (host.getInstance().getDraining() && !own.getInstance().getDraining()) {
            state.setInstance(own.getInstance().toBuilder().setDraining(true)).setDrainedByNode(true);
        }
        return state.build();
    }

    private List<CheckState> states(Instance instance, KeyRecord record) {
        List<CheckState> states = new ArrayList<>(instance.getChecksCount() + 1);
        if (instance.getTtlMs() > 0) {
            states.add(heartbeatState(instance, record));
        }
        for (Check check : instance.getChecksList()) {
            CheckResult result = checks.get(check.getName());
            CheckState.Builder state = CheckState.newBuilder().setName(check.getName());
            if (result == null && check.getReported().getTtlMs() > 0) {
                // It expired before this view was loaded.
                state.setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                        .setOutput(EXPIRED)
                        .setSinceMs(record.modifiedAtMs())
                        .setModRevision(record.modRevision());
            } else if (result == null) {
                boolean hasInitial = check.getInitial() != HealthStatus.HEALTH_STATUS_UNSPECIFIED;
                HealthStatus initial = hasInitial ? check.getInitial() : HealthStatus.HEALTH_STATUS_CRITICAL;
                state.setStatus(initial)
                        .setNeverWell(initial == HealthStatus.HEALTH_STATUS_CRITICAL)
                        .setOutput("no result yet")
                        .setSinceMs(record.createdAtMs());
            } else {
                state.setStatus(result.value.getStatus())
                        .setNeverWell(result.value.getNeverWell())
                        .setOutput(result.value.getOutput())
                        .setSinceMs(result.sinceMs())
                        .setModRevision(result.revision);
            }
            states.add(state.build());
        }
        return states;
    }

    private CheckState heartbeatState(Instance instance, KeyRecord record) {
        CheckState.Builder state = CheckState.newBuilder().setName(InstanceKey.HEARTBEAT);
        KeyRecord alive = heartbeat;
        if (alive != null) {
            return state.setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                    .setSinceMs(alive.createdAtMs())
                    .build();
        }
        CheckResult recordedExpiry = checks.get(InstanceKey.HEARTBEAT);
        long since = recordedExpiry != null ? recordedExpiry.value.getSinceMs() : expiredAtMs;
        return state.setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                .setOutput("no heartbeat within " + instance.getTtlMs() + " ms")
                .setSinceMs(since == 0 ? record.modifiedAtMs() : since)
                .build();
    }

    /**
     * When the instance got its status. A bad status dates from the first check that has it, and passing from the last
     * check that passed.
     */
    private static long since(List<CheckState> states, HealthStatus status, KeyRecord record) {
        boolean good = status == HealthStatus.HEALTH_STATUS_PASSING;
        long since = good ? record.createdAtMs() : Long.MAX_VALUE;
        for (CheckState state : states) {
            if (state.getStatus() == status) {
                since = good ? Math.max(since, state.getSinceMs()) : Math.min(since, state.getSinceMs());
            }
        }
        return since;
    }
}
