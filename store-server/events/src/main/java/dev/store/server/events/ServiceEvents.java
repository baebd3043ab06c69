package dev.store.server.events;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ServiceFailover;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.ServiceRecord;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decodes the records of service discovery into events. */
final class ServiceEvents {
    private static final int OUTPUT_CHARS = 256;

    /** The check whose record exists while an instance misses its heartbeats. */
    static final String HEARTBEAT = "heartbeat";

    private ServiceEvents() {}

    /** Returns null if an instance was registered again without a change. */
    static ChangeEvent.@Nullable Builder instance(StoredChange change) throws InvalidProtocolBufferException {
        List<String> key = change.parts(3);
        InstanceRecord record = InstanceRecord.parseFrom(change.value());
        Instance instance = record.getInstance();
        ChangeEvent.Builder event =
                change.event(EventKind.EVENT_KIND_SERVICE, key.get(0)).setPart("instance");
        ChangeEvent.InstanceDetails.Builder details =
                details(key).setAddress(instance.getAddress()).setWeight(instance.getWeight());
        if (change.isDelete()) {
            event.setRetained(isOperatorsRemoval(change, record));
        } else if (change.hasPrevious()) {
            InstanceRecord previous = InstanceRecord.parseFrom(change.previous());
            Instance before = previous.getInstance();
            event.setRetained(!previous.getOverride().equals(record.getOverride()));
            if (before.equals(instance) && !event.getRetained()) {
                return null;
            }
            // An operator can drain an instance that already drains itself.
            if (previous.getOverride().getDraining() != record.getOverride().getDraining()) {
                event.setAction(drainAction(record.getOverride().getDraining()));
            } else if (before.getDraining() != instance.getDraining()) {
                event.setAction(drainAction(instance.getDraining()));
            }
            if (before.getWeight() != instance.getWeight()) {
                details.setPreviousWeight(before.getWeight());
            }
        }
        return event.setInstance(details);
    }

    /**
     * Whether a removal is no routine of the instance's owner or of Store: another principal made it, or the instance was registered by hand,
     * which means without a heartbeat, a registration id or an adapter.
     */
    private static boolean isOperatorsRemoval(StoredChange change, InstanceRecord removed) {
        KeyRecord previous = change.change().previous();
        String principal = change.change().by();
        boolean byHand = removed.getInstance().getTtlMs() == 0
                && removed.getRegistration().isEmpty()
                && removed.getFromInterface().isEmpty();
        return previous != null
                && !principal.startsWith(AccessTable.SYSTEM_PREFIX)
                && (byHand || !principal.equals(previous.modifiedBy()));
    }

    private static EventAction drainAction(boolean draining) {
        return draining ? EventAction.EVENT_ACTION_DRAINED : EventAction.EVENT_ACTION_UNDRAINED;
    }

    /**
     * Returns null unless the check got a first or a different status. An expired TTL or heartbeat is reported when the
     * leader records it as critical, not when its lease expires.
     */
    static ChangeEvent.@Nullable Builder check(StoredChange change) throws InvalidProtocolBufferException {
        List<String> key = change.parts(4);
        ChangeEvent.InstanceDetails.Builder details = details(key).setCheck(key.get(3));
        if (change.isDelete()) {
            if (!key.get(3).equals(HEARTBEAT)) {
                return null;
            }
            details.setStatus(HealthStatus.HEALTH_STATUS_PASSING);
        } else {
            CheckRecord result = CheckRecord.parseFrom(change.value());
            // A result that keeps the status carries the time of the last status change.
            if (!change.isCreate() && result.getSinceMs() != 0) {
                return null;
            }
            details.setStatus(result.getStatus()).setOutput(EventSummary.shortened(result.getOutput(), OUTPUT_CHARS));
        }
        return change.event(EventKind.EVENT_KIND_HEALTH, key.get(0))
                .setAction(EventAction.EVENT_ACTION_UPDATED)
                .setReason(details.getStatus() == HealthStatus.HEALTH_STATUS_PASSING ? "" : details.getOutput())
                .setInstance(details);
    }

    /** Returns null unless the service was deleted, its policy changed or its callers moved; registrations also write this record. */
    static ChangeEvent.@Nullable Builder service(StoredChange change) throws InvalidProtocolBufferException {
        ChangeEvent.Builder event =
                change.event(EventKind.EVENT_KIND_SERVICE, change.parts(1).get(0));
        event.setRetained(true);
        if (change.isDelete()) {
            return event;
        }
        boolean comparable = change.isCreate() || change.hasPrevious();
        ServiceRecord now = ServiceRecord.parseFrom(change.value());
        ServiceRecord before = ServiceRecord.parseFrom(change.previous());
        if (!comparable || now.equals(before)) {
            return null;
        }
        event.setAction(EventAction.EVENT_ACTION_UPDATED);
        if (!now.hasPolicy() || !now.getPolicy().equals(before.getPolicy())) {
            return event.setPart("policy").setSummary(FieldChanges.of(before.getPolicy(), now.getPolicy()));
        }
        if (!now.hasFailover()) {
            return event.setPart("return from failover");
        }
        return event.setPart(describe(now.getFailover()))
                .setReason(
                        now.getFailover().getEvacuation()
                                ? "the region is evacuated"
                                : "too few local instances are healthy");
    }

    private static String describe(ServiceFailover failover) {
        return failover.getSubsetsOnly()
                ? failover.getSubsetsList().stream()
                        .map(subset -> "subset " + subset.getSubset() + " to " + subset.getTarget())
                        .collect(Collectors.joining(", ", "failover of ", ""))
                : "failover to " + failover.getTarget();
    }

    private static ChangeEvent.InstanceDetails.Builder details(List<String> key) {
        return ChangeEvent.InstanceDetails.newBuilder().setNode(key.get(1)).setId(key.get(2));
    }
}
