package dev.store.raft.keyspace.request;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Range;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.rows.RowReader;
import dev.store.raft.keyspace.rows.RowWriter;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The pagination token of a range request, which is opaque to clients.
 *
 * @param revision the revision at which all pages are read
 * @param lastKey the last scoped key of the previous page
 */
public record Continuation(long revision, ByteString lastKey) {
    private static final int FORMAT = 1;

    ByteString encode(Scope scope, Range range) {
        return ByteString.copyFrom(new RowWriter(32 + lastKey.size())
                .tag(FORMAT)
                .number(revision)
                .number(fingerprint(scope, range))
                .bytes(ScopedKey.key(lastKey))
                .done());
    }

    /** Decodes the token of a range request; null for the first page. */
    public static @Nullable Continuation of(Scope scope, Range range) {
        if (range.getContinuation().isEmpty()) {
            return null;
        }
        try {
            RowReader reader = new RowReader(range.getContinuation().toByteArray());
            int format = reader.tag();
            long revision = reader.number();
            long fingerprint = reader.number();
            ByteString key = reader.bytes();
            if (format != FORMAT || revision < 0) {
                throw unknown();
            }
            if (fingerprint != fingerprint(scope, range)) {
                throw Requests.invalid(
                        "continuation: of another range (expected: the fields of the request that gave the token)");
            }
            return new Continuation(revision, scope.key(key));
        } catch (IndexOutOfBoundsException e) {
            throw unknown();
        }
    }

    /** The part of the range that remains after the previous page. */
    KeyRange rest(KeyRange range, boolean descending) {
        if (!range.contains(lastKey)) {
            throw unknown();
        }
        // The successor of a key in byte order is the key with a zero byte appended.
        ByteString next = KeyRange.single(lastKey).end();
        if (descending ? lastKey.equals(range.start()) : next.equals(range.end())) {
            throw unknown();
        }
        return descending ? new KeyRange(range.start(), lastKey) : new KeyRange(next, range.end());
    }

    private static RuntimeException unknown() {
        return Requests.invalid("continuation: unknown token (expected: one that a Range answer returned)");
    }

    private static long fingerprint(Scope scope, Range range) {
        CRC32C crc = new CRC32C();
        crc.update(scope.prefix().toByteArray());
        crc.update(range.toBuilder().clearContinuation().build().toByteArray());
        return crc.getValue();
    }
}
