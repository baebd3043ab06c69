package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.OverrideRecord;
import dev.store.server.discovery.request.InstanceKey;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The operators' settings of instances, including removed instances. Only the view thread writes it. */
public final class OverrideTable {
    private static final int ROW_BYTES = 400;
    private static final Row ABSENT = new Row(OverrideRecord.getDefaultInstance(), 0);

    private final Map<Key, Row> rows = new ConcurrentHashMap<>();
    private long sizeBytes;

    /** Identifies an instance in any namespace. */
    public record Key(String namespace, InstanceKey instance) {}

    /** A stored record; its revision is 0 if it does not exist. */
    public record Row(OverrideRecord value, long revision) {}

    public Row get(String namespace, InstanceKey instance) {
        return rows.getOrDefault(new Key(namespace, instance), ABSENT);
    }

    /** A live view of all records. */
    public Map<Key, Row> all() {
        return Collections.unmodifiableMap(rows);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void apply(String namespace, ByteString recordKey, @Nullable KeyRecord record) {
        Key key = new Key(namespace, InstanceKey.of(recordKey));
        try {
            Row row = record == null ? null : new Row(OverrideRecord.parseFrom(record.value()), record.modRevision());
            Row before = row == null ? rows.remove(key) : rows.put(key, row);
            sizeBytes += sizeBytes(recordKey, row) - sizeBytes(recordKey, before);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("override of instance " + key + " cannot be parsed", e);
        }
    }

    private static int sizeBytes(ByteString key, @Nullable Row row) {
        return row == null ? 0 : ROW_BYTES + key.size() + row.value.getSerializedSize();
    }
}
