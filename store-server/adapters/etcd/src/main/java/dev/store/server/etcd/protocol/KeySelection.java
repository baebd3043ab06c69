package dev.store.server.etcd.protocol;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Translates etcd's pair of {@code key} and {@code range_end} into Store's key selectors and ranges. */
public final class KeySelection {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    private static final ByteString LAST_KEY = ByteString.fromHex("ff".repeat(Limits.KEY_BYTES));

    /** Selects nothing, because no key is empty. */
    private static final KeySelector NOTHING =
            KeySelector.newBuilder().setSpan(KeySpan.newBuilder().setEnd(ZERO)).build();

    private KeySelection() {}

    /** The selected keys. As in etcd, an end that is not after the key selects nothing and is not an error. */
    public static KeySelector of(ByteString key, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return KeySelector.newBuilder().setKey(key).build();
        }
        ByteString start = storable(key);
        ByteString end = rangeEnd.equals(ZERO) ? null : storable(rangeEnd);
        if (start == null || (end != null && ORDER.compare(start, end) >= 0)) {
            return NOTHING;
        }
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(start).setEnd(end == null ? ByteString.EMPTY : end))
                .build();
    }

    /**
     * The first key at or after a bound that is short enough to exist; null if there is none. A client that pages through a range
     * appends a zero byte to the last key, which may have the maximum length already.
     */
    private static @Nullable ByteString storable(ByteString bound) {
        if (bound.size() <= Limits.KEY_BYTES) {
            return bound;
        }
        ByteString prefix = bound.substring(0, Limits.KEY_BYTES);
        return prefix.equals(LAST_KEY) ? null : KeyRange.successor(prefix);
    }

    /** The same selection as a range of scoped keys. */
    public static KeyRange range(ByteString key, ByteString rangeEnd) {
        return Requests.range(ScopedKey.DEFAULT_NAMESPACE, of(key, rangeEnd));
    }

    /** All keys that start with a prefix. */
    public static KeyRange prefix(ByteString prefix) {
        return Requests.range(
                ScopedKey.DEFAULT_NAMESPACE,
                KeySelector.newBuilder().setPrefix(prefix).build());
    }

    /** Whether the range is empty because its end is not after its key. */
    public static boolean isEmpty(ByteString key, ByteString rangeEnd) {
        return !rangeEnd.isEmpty() && !rangeEnd.equals(ZERO) && ORDER.compare(key, rangeEnd) >= 0;
    }

    /** The prefix of the keys in the wait queue of a lock or election. */
    public static ByteString queuePrefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }
}
