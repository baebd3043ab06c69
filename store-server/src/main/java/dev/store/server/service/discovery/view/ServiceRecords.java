package dev.store.server.service.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.core.records.Instances;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The mutable records of one service and its instances. Used only by the view thread. */
final class ServiceRecords {
    private static final int SIZE_BYTES = 600;

    private final String name;
    private final InstanceInterner interner;
    private final NavigableMap<InstanceKey, InstanceRecords> instances = new TreeMap<>();
    private @Nullable ServiceRecords before;
    private @Nullable ServiceRecord service;
    private boolean wasProtected;
    private long lastChange;
    private long instanceBytes;

    /**
     * Creates an empty set of records.
     *
     * @param before the records that are being replaced by a reload, if any. Unchanged registrations are shared with
     *     them, so that a reload does not need twice the memory.
     */
    ServiceRecords(String name, InstanceInterner interner, @Nullable ServiceRecords before) {
        this.name = name;
        this.interner = interner;
        this.before = before;
    }

    String name() {
        return name;
    }

    /** Releases the previous records after a reload has finished. */
    void loaded() {
        before = null;
    }

    /** Estimates the heap usage. */
    long sizeBytes() {
        return service == null && instances.isEmpty() ? 0 : SIZE_BYTES + instanceBytes;
    }

    void apply(RecordKind kind, ByteString key, @Nullable KeyRecord current, long revision, long atMs) {
        lastChange = Math.max(lastChange, revision);
        try {
            if (kind == RecordKind.SERVICE) {
                service = current == null ? null : ServiceRecord.parseFrom(current.value());
                return;
            }
            InstanceKey instance = InstanceKey.of(key);
            InstanceRecords known = instances.get(instance);
            InstanceRecords of = known == null ? new InstanceRecords(instance) : known;
            instanceBytes -= known == null ? 0 : of.sizeBytes();
            switch (kind) {
                case INSTANCE -> of.applyDefinition(current == null ? null : definition(of.key(), current), current);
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
            if (of.isEmpty()) {
                instances.remove(instance);
            } else {
                instances.put(instance, of);
                instanceBytes += of.sizeBytes();
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("record of service " + name + " cannot be parsed: " + kind, e);
        }
    }

    /** The instances that have a record of any kind. */
    Set<InstanceKey> keys() {
        return instances.keySet();
    }

    /**
     * Gives an instance the current state of its node.
     *
     * @param nodes the records of all nodes; null if there are none
     * @param revision the revision of the change that requires this
     */
    void attachNode(InstanceKey key, @Nullable ServiceSnapshot nodes, long revision) {
        InstanceRecords records = instances.get(key);
        String host = records == null ? null : records.host();
        if (records == null || host == null) {
            return;
        }
        LiveInstance node = nodes == null ? null : nodes.find(InstanceKey.of(Instances.nodeRef(host)));
        records.setNode(node);
        lastChange = Math.max(lastChange, revision);
        if (node != null) {
            lastChange = Math.max(lastChange, node.state().getModRevision());
            node.checks().forEach(check -> lastChange = Math.max(lastChange, check.getModRevision()));
        }
    }

    private InstanceRecord definition(InstanceKey key, KeyRecord current) throws InvalidProtocolBufferException {
        InstanceRecords shown = before == null ? null : before.instances.get(key);
        InstanceRecord same = shown == null ? null : shown.definitionAt(current.modRevision());
        return same == null ? interner.of(key, InstanceRecord.parseFrom(current.value())) : same;
    }

    /** Builds a snapshot; null if the service has neither a record nor instances. */
    @Nullable
    ServiceSnapshot snapshot(long revision) {
        List<LiveInstance> live = new ArrayList<>(instances.size());
        for (InstanceRecords records : instances.values()) {
            LiveInstance instance = records.currentState(revision);
            if (instance != null) {
                live.add(instance);
            }
        }
        ServiceRecord known = service;
        if (known == null && live.isEmpty()) {
            return null;
        }
        ServiceSnapshot made = new ServiceSnapshot(
                name, live, known != null && known.hasPolicy() ? known.getPolicy() : null, wasProtected, lastChange);
        wasProtected = made.isProtected();
        return made;
    }
}
