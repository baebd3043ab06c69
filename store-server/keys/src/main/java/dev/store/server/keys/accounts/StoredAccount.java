package dev.store.server.keys.accounts;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.v1.KeyValue;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;

/**
 * A stored user, role or token.
 *
 * @param name its name
 * @param content the parsed record
 * @param createdAtMs milliseconds since the epoch
 * @param modifiedAtMs milliseconds since the epoch
 * @param <T> the type of the record
 */
public record StoredAccount<T>(String name, T content, long createdAtMs, long modifiedAtMs) {
    static <T> StoredAccount<T> of(String name, KeyRecord found, Parser<T> parser) {
        try {
            return new StoredAccount<>(
                    name, parser.parseFrom(found.value()), found.createdAtMs(), found.modifiedAtMs());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an access control record cannot be parsed", e);
        }
    }

    static <T> StoredAccount<T> of(KeyValue entry, Parser<T> parser) {
        KeyRecord found = new KeyRecord(
                entry.getValue(),
                entry.getCreateRevision(),
                entry.getModRevision(),
                entry.getVersion(),
                entry.getLeaseId(),
                entry.getCreatedAtMs(),
                entry.getModifiedAtMs(),
                entry.getModifiedBy(),
                0);
        return of(RecordKey.parts(entry.getKey(), 1).get(0), found, parser);
    }
}
