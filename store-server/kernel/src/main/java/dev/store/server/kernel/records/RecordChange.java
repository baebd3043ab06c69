package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import org.jspecify.annotations.Nullable;

/**
 * An applied change of one record, which is an internal key in which a service stores its state.
 *
 * @param namespace the record's namespace
 * @param kind the record's kind
 * @param key its {@linkplain dev.store.raft.keyspace.RecordKey key}
 * @param current the new record, or null if it was deleted
 * @param revision the revision of the change
 * @param atMs the leader's time of the change, in ms since 1970
 * @param by the principal that made the change; empty for an anonymous caller
 */
public record RecordChange(
        String namespace,
        RecordKind kind,
        ByteString key,
        @Nullable KeyRecord current,
        long revision,
        long atMs,
        String by) {}
