package dev.store.api.client;

import dev.store.api.v1.KeyValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A key-value pair with its metadata, as of some revision.
 *
 * @param key the key, without its namespace
 * @param value the value; empty if only keys were requested
 * @param createRevision revision at which the key was created
 * @param modRevision revision of the last put; in a delete event, that of the deletion
 * @param version number of puts since the key was created; 0 in a delete event
 * @param leaseId lease that the key is attached to; 0 means none
 * @param createdAtMillis when the key was created, by the leader's clock, in ms since 1970
 * @param modifiedAtMillis when the key was last put, by the leader's clock, in ms since 1970; in a delete event, the
 *     time of the deletion
 * @param modifiedBy the principal that made the last write; {@code anonymous} if unauthenticated
 */
public record Entry(
        Bytes key,
        Bytes value,
        long createRevision,
        long modRevision,
        long version,
        long leaseId,
        long createdAtMillis,
        long modifiedAtMillis,
        String modifiedBy) {

    /** The value as text. */
    public String utf8() {
        return value.utf8();
    }

    /** When the key was created, by the leader's clock. */
    public Instant createdAt() {
        return Instant.ofEpochMilli(createdAtMillis);
    }

    /** When the key was last put, by the leader's clock. */
    public Instant modifiedAt() {
        return Instant.ofEpochMilli(modifiedAtMillis);
    }

    static Entry of(KeyValue entry) {
        return new Entry(
                Bytes.of(entry.getKey()),
                Bytes.of(entry.getValue()),
                entry.getCreateRevision(),
                entry.getModRevision(),
                entry.getVersion(),
                entry.getLeaseId(),
                entry.getCreatedAtMs(),
                entry.getModifiedAtMs(),
                entry.getModifiedBy().isEmpty() ? "anonymous" : entry.getModifiedBy());
    }

    static List<Entry> listOf(List<KeyValue> entries) {
        List<Entry> list = new ArrayList<>(entries.size());
        for (KeyValue entry : entries) {
            list.add(of(entry));
        }
        return Collections.unmodifiableList(list);
    }
}
