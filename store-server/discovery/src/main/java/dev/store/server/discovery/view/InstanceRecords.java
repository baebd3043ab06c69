package dev.store.server.discovery.view;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.InstanceStateOrBuilder;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The records of one instance while they change: definition, heartbeat and check results. Between changes only the
 * {@link LiveInstance} is kept, from which they can be restored. A load has one of these for every instance at once, so nothing
 * decoded is held here. Used only by the view thread.
 */
final class InstanceRecords {
    private static final String EXPIRED = "TTL expired";

    private final InstanceKey key;

    /** The last result of each check, by name; immutable. A result that is not stored belongs to a check with a TTL. */
    private Map<String, CheckResult> checks = Map.of();

    /** A new record of the instance. At most one of this and {@link #unchanged} is set, and none if it is not registered. */
    private @Nullable KeyRecord written;

    /** An earlier state, whose definition is still the current one. */
    private @Nullable LiveInstance unchanged;

    /** When the definition was written. It stands in for the time of an expiry that has no record and that the view has not seen. */
    private long modifiedAtMs;

    /** The lease of the heartbeat record; 0 if the instance is persistent or the lease has expired. */
    private long leaseId;

    /** When the heartbeat record was created. */
    private long aliveSinceMs;

    /** When this view saw the heartbeat record disappear; 0 if it has not. */
    private long expiredAtMs;

    /** The revision since which this view has shown the instance as critical; 0 if it is not critical. */
    private long criticalRevision;

    /** Whether the service is protected because of other instances. */
    private boolean uncovered;

    /**
     * The decoded record of an instance.
     *
     * @param state the fields of its state that do not depend on health
     */
    private record Definition(InstanceState.Builder state, String registration) {}

    InstanceRecords(InstanceKey key) {
        this.key = key;
    }

    /** Restores the records that a state was built from. */
    InstanceRecords(LiveInstance live) {
        key = live.key();
        checks = live.details().results();
        unchanged = live;
        Failure failure = live.details().failure();
        modifiedAtMs = failure == null ? 0 : failure.modifiedAtMs();
        uncovered = live.uncovered();
        leaseId = live.leaseId();
        aliveSinceMs = live.ephemeral() && leaseId != 0
                ? live.peek().state().getChecks(0).getSinceMs()
                : 0;
        expiredAtMs = live.details().expiredAtMs();
        criticalRevision = live.criticalRevision();
    }

    InstanceKey key() {
        return key;
    }

    void setUncovered(boolean uncovered) {
        this.uncovered = uncovered;
    }

    /** Applies the instance's record; null if it was deleted. */
    void applyDefinition(@Nullable KeyRecord record) {
        if (record == null) {
            // A later registration is a new instance, even with the same name.
            criticalRevision = 0;
            expiredAtMs = 0;
        }
        written = record;
        unchanged = null;
        modifiedAtMs = record == null ? 0 : record.modifiedAtMs();
        // A check whose expiry is not recorded yet has no record whose deletion would remove its result, so remove it
        // here.
        checks.forEach((name, result) -> {
            if (!result.stored() && !hasTtl(name)) {
                setResult(name, null);
            }
        });
    }

    /** Takes the definition from an earlier state if that has the same one, so that a reload does not hold it twice. */
    void shareDefinition(LiveInstance earlier) {
        if (written != null && written.modRevision() == earlier.modRevision()) {
            written = null;
            unchanged = earlier;
        }
    }

    /**
     * Applies the heartbeat record; null if it was deleted.
     *
     * @param atMs the time of the change; 0 while the view is loading
     */
    void applyHeartbeat(@Nullable KeyRecord record, long atMs) {
        if (record != null) {
            aliveSinceMs = record.createdAtMs();
            expiredAtMs = 0;
        } else if (leaseId != 0) {
            expiredAtMs = atMs;
        }
        leaseId = record == null ? 0 : record.leaseId();
    }

    /** Applies the record of a check. */
    void applyCheck(String name, CheckRecord value, KeyRecord record) {
        setResult(name, new CheckResult(value, record.modRevision(), record.modifiedAtMs(), record.leaseId(), true));
    }

    /**
     * Applies the deletion of a check's record. A command that removes a check writes the instance first, so a check
     * that still has a TTL here has expired.
     */
    void applyCheckDeletion(String name, long revision, long atMs) {
        CheckResult last = checks.get(name);
        setResult(name, null);
        if (last != null && hasTtl(name)) {
            String output = last.value().getOutput();
            CheckRecord expired = CheckRecord.newBuilder()
                    .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                    .setOutput(CheckStates.truncate(
                            output.isEmpty() ? EXPIRED : EXPIRED + " (last output before timeout follows): " + output))
                    .setSinceMs(last.value().getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL ? last.sinceMs() : atMs)
                    .setNeverWell(last.value().getNeverWell())
                    .build();
            setResult(name, new CheckResult(expired, revision, atMs, 0, false));
        }
    }

    private void setResult(String name, @Nullable CheckResult result) {
        Map<String, CheckResult> changed = new HashMap<>(checks);
        changed.compute(name, (same, before) -> result);
        checks = Map.copyOf(changed);
    }

    private boolean hasTtl(String check) {
        Definition definition = definition();
        return definition != null && CheckStates.ttlMs(definition.state.getInstance(), check) > 0;
    }

    boolean isEmpty() {
        return written == null && unchanged == null && leaseId == 0 && checks.isEmpty();
    }

    private @Nullable Definition definition() {
        if (unchanged != null) {
            ResolvedInstance known = unchanged.peek();
            return new Definition(
                    known.state().toBuilder()
                            .setInstance(known.registered())
                            .clearChecks()
                            .clearNode()
                            .clearDrainedByNode(),
                    unchanged.registration());
        }
        if (written == null) {
            return null;
        }
        try {
            InstanceRecord value = InstanceRecord.parseFrom(written.value());
            InstanceState.Builder state = InstanceState.newBuilder();
            if (value.hasOverride()) {
                state.setOverride(value.getOverride());
            }
            return new Definition(
                    state.setInstance(value.getInstance())
                            .setCreateRevision(written.createRevision())
                            .setModRevision(written.modRevision())
                            .setRegisteredAtMs(written.createdAtMs())
                            .setModifiedBy(written.modifiedBy())
                            .setFromAddress(value.getFromAddress())
                            .setFromInterface(value.getFromInterface()),
                    value.getRegistration());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("record of instance " + key + " cannot be parsed", e);
        }
    }

    /**
     * Builds the state of the instance; null if it is not registered.
     *
     * @param revision the revision that the records show
     * @param nodes the records of all nodes; null if there are none
     */
    @Nullable
    LiveInstance build(long revision, @Nullable ServiceSnapshot nodes, CacheBudget cache) {
        Definition definition = definition();
        if (definition == null) {
            return null;
        }
        InstanceState.Builder state = definition.state;
        Instance instance = state.getInstance();
        List<CheckState> states = states(instance, state);
        HealthStatus status = CheckStates.worst(states);
        state.setStatus(status)
                .setSinceMs(since(states, status, state.getRegisteredAtMs()))
                .addAllChecks(states);
        LiveInstance node =
                nodes == null ? null : nodes.find(InstanceKey.of(Instances.nodeRef(Instances.host(instance))));
        InstanceState shown = onNode(withBareAddress(CheckStates.withoutSecrets(state.build())), node);
        boolean critical = status == HealthStatus.HEALTH_STATUS_CRITICAL;
        long criticalSince = criticalRevision == 0 ? revision : criticalRevision;
        boolean failed = shown.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
        boolean marked = uncovered && failed && !LiveInstance.isStarting(shown, node);
        InstanceDetails details = new InstanceDetails(
                checks,
                shown.getInstance().equals(instance) ? null : instance.toByteString(),
                InstanceDetails.probedPart(instance),
                node,
                critical ? criticalSince : 0,
                expiredAtMs,
                failed ? Failure.of(shown, checks, critical ? modifiedAtMs : 0, marked) : null);
        LiveInstance built = new LiveInstance(
                key, definition.registration, marked ? asStarting(shown) : shown, leaseId, details, cache);
        return unchanged != null && unchanged.hasSameRecords(built) ? unchanged : built;
    }

    /** An IPv6 address may be registered in brackets. Clients get it without, because they add their own before the port. */
    private static InstanceState withBareAddress(InstanceState state) {
        String address = state.getInstance().getAddress();
        return address.startsWith("[") && address.endsWith("]")
                ? state.toBuilder()
                        .setInstance(
                                state.getInstance().toBuilder().setAddress(address.substring(1, address.length() - 1)))
                        .build()
                : state;
    }

    /** Clients select instances themselves, and {@code never_well} is what makes all their versions skip one in a protected service. */
    private static InstanceState asStarting(InstanceState state) {
        InstanceState.Builder marked = state.toBuilder();
        marked.getChecksBuilderList()
                .forEach(check -> check.setNeverWell(check.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL));
        return marked.build();
    }

    private static InstanceState onNode(InstanceState own, @Nullable LiveInstance node) {
        if (node == null) {
            return own;
        }
        InstanceState.Builder state = own.toBuilder();
        if (node.status().getNumber() > own.getStatusValue()) {
            state.setStatus(node.status()).setSinceMs(node.state().getSinceMs());
        }
        if (node.draining() && !own.getInstance().getDraining()) {
            state.setInstance(own.getInstance().toBuilder().setDraining(true)).setDrainedByNode(true);
        }
        return state.build();
    }

    private List<CheckState> states(Instance instance, InstanceStateOrBuilder defined) {
        List<CheckState> states = new ArrayList<>(instance.getChecksCount() + 1);
        if (instance.getTtlMs() > 0) {
            states.add(heartbeatState(instance));
        }
        for (Check check : instance.getChecksList()) {
            CheckResult result = checks.get(check.getName());
            CheckState.Builder state = CheckState.newBuilder().setName(check.getName());
            if (result == null && check.getReported().getTtlMs() > 0) {
                // It expired before this view was loaded.
                state.setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                        .setOutput(EXPIRED)
                        .setSinceMs(modifiedAtMs)
                        .setModRevision(defined.getModRevision());
            } else if (result == null) {
                boolean hasInitial = check.getInitial() != HealthStatus.HEALTH_STATUS_UNSPECIFIED;
                HealthStatus initial = hasInitial ? check.getInitial() : HealthStatus.HEALTH_STATUS_CRITICAL;
                state.setStatus(initial)
                        .setNeverWell(initial == HealthStatus.HEALTH_STATUS_CRITICAL)
                        .setOutput("no result yet")
                        .setSinceMs(defined.getRegisteredAtMs());
            } else {
                state.setStatus(result.value().getStatus())
                        .setNeverWell(result.value().getNeverWell())
                        .setOutput(result.value().getOutput())
                        .setSinceMs(result.sinceMs())
                        .setModRevision(result.revision());
            }
            states.add(state.build());
        }
        return states;
    }

    private CheckState heartbeatState(Instance instance) {
        CheckState.Builder state = CheckState.newBuilder().setName(InstanceKey.HEARTBEAT);
        if (leaseId != 0) {
            return state.setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                    .setSinceMs(aliveSinceMs)
                    .build();
        }
        CheckResult recordedExpiry = checks.get(InstanceKey.HEARTBEAT);
        long since = recordedExpiry != null ? recordedExpiry.sinceMs() : expiredAtMs;
        return state.setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                .setOutput("no heartbeat within " + instance.getTtlMs() + " ms")
                .setSinceMs(since == 0 ? modifiedAtMs : since)
                .build();
    }

    /**
     * When the instance got its status. A bad status dates from the first check that has it, and passing from the last
     * check that passed.
     */
    private static long since(List<CheckState> states, HealthStatus status, long registeredAtMs) {
        boolean good = status == HealthStatus.HEALTH_STATUS_PASSING;
        long since = good ? registeredAtMs : Long.MAX_VALUE;
        for (CheckState state : states) {
            if (state.getStatus() == status) {
                since = good ? Math.max(since, state.getSinceMs()) : Math.min(since, state.getSinceMs());
            }
        }
        return since;
    }
}
