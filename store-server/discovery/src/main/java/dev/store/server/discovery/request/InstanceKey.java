package dev.store.server.discovery.request;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import java.util.List;

/**
 * Identifies an instance within its namespace.
 *
 * @param service the name of the service
 * @param node distinguishes equal ids, and is usually the host
 * @param id the id of the instance on its node
 */
public record InstanceKey(String service, String node, String id) implements Comparable<InstanceKey> {
    /** Name of the check that every ephemeral instance has. */
    public static final String HEARTBEAT = "heartbeat";

    public static InstanceKey of(Instance instance) {
        return new InstanceKey(instance.getService(), instance.getNode(), instance.getId());
    }

    public static InstanceKey of(InstanceRef ref) {
        return new InstanceKey(ref.getService(), ref.getNode(), ref.getId());
    }

    /** The instance that an INSTANCE, HEARTBEAT, CHECK or OVERRIDE record belongs to. */
    public static InstanceKey of(ByteString recordKey) {
        List<String> parts = RecordKey.parts(recordKey, 3);
        return new InstanceKey(parts.get(0), parts.get(1), parts.get(2));
    }

    public InstanceRef ref() {
        return InstanceRef.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .build();
    }

    public ByteString instanceRecord() {
        return RecordKey.of(RecordKind.INSTANCE, service, node, id);
    }

    public ByteString heartbeatRecord() {
        return RecordKey.of(RecordKind.HEARTBEAT, service, node, id);
    }

    public ByteString overrideRecord() {
        return RecordKey.of(RecordKind.OVERRIDE, service, node, id);
    }

    /** The key prefix of the instance's check records. */
    public ByteString checkRecords() {
        return RecordKey.of(RecordKind.CHECK, service, node, id);
    }

    public ByteString checkRecord(String check) {
        return RecordKey.of(RecordKind.CHECK, service, node, id, check);
    }

    public ByteString serviceRecord() {
        return serviceRecord(service);
    }

    public static ByteString serviceRecord(String service) {
        return RecordKey.of(RecordKind.SERVICE, service);
    }

    /** The key prefix of a service's instance records. */
    public static ByteString instanceRecords(String service) {
        return RecordKey.of(RecordKind.INSTANCE, service);
    }

    @Override
    public int compareTo(InstanceKey other) {
        int order = service.compareTo(other.service);
        order = order == 0 ? node.compareTo(other.node) : order;
        return order == 0 ? id.compareTo(other.id) : order;
    }

    @Override
    public String toString() {
        return service + "/" + node + "/" + id;
    }
}
