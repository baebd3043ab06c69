package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.TxnOp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Builds the range deletions that remove all Consul keys with a prefix. The ranges skip three kinds of keys:
 *
 * <ul>
 *   <li>the keys that store sessions;
 *   <li>delay keys, the hidden keys that enforce Consul's lock delay until they expire;
 *   <li>keys that the same transaction writes, because a transaction may change a key only once.
 * </ul>
 */
public final class TreeDeletion {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    /**
     * The maximum number of held keys whose lock delay is protected during a deletion. Each further held key loses its
     * lock delay if its session is invalidated between the read and the deletion.
     */
    private static final int TRACKED_LOCKS = 100;

    private TreeDeletion() {}

    /**
     * A key that has a delay key.
     *
     * @param held false if the lock delay has begun
     */
    public record Lock(ByteString key, boolean held) {}

    /**
     * The operations that delete a tree.
     *
     * @param locks the keys of the tree that had a delay key just now
     * @param written keys that the caller writes or deletes itself, with their companion keys
     */
    public static List<TxnOp> of(ByteString prefix, List<Lock> locks, Collection<ByteString> written) {
        List<TxnOp> ops = new ArrayList<>();
        List<KeySpan> spared =
                new ArrayList<>(List.of(span(CompanionKeys.SESSIONS, successor(CompanionKeys.SESSIONS))));
        for (ByteString key : written) {
            spared.add(single(key));
            spared.add(CompanionKeys.companionsOf(key).getSpan());
        }
        for (Lock lock : locks) {
            if (written.contains(lock.key) || (lock.held && ops.size() == TRACKED_LOCKS)) {
                continue;
            }
            spared.add(single(CompanionKeys.delay(lock.key)));
            if (lock.held) {
                ops.add(KeyWrites.unlockIfHeld(lock.key));
            }
        }
        spared.removeIf(span -> !span.getStart().startsWith(prefix));
        spared.sort(Comparator.comparing(KeySpan::getStart, ORDER));
        ByteString from = prefix;
        for (KeySpan span : spared) {
            if (ORDER.compare(from, span.getStart()) < 0) {
                ops.add(delete(span(from, span.getStart())));
            }
            from = ORDER.compare(from, span.getEnd()) < 0 ? span.getEnd() : from;
        }
        if (from.startsWith(prefix)) {
            ops.add(
                    spared.isEmpty()
                            ? KeyWrites.delete(CompanionKeys.prefix(prefix))
                            : delete(span(from, successor(prefix))));
        }
        return ops;
    }

    /** The first key after all keys of a prefix; empty for no bound. UTF-8 has no byte 0xFF, so the last byte can be raised. */
    private static ByteString successor(ByteString prefix) {
        byte[] bytes = prefix.toByteArray();
        if (bytes.length > 0) {
            bytes[bytes.length - 1]++;
        }
        return ByteString.copyFrom(bytes);
    }

    private static KeySpan single(ByteString key) {
        return span(key, key.concat(ZERO));
    }

    private static KeySpan span(ByteString start, ByteString end) {
        return KeySpan.newBuilder().setStart(start).setEnd(end).build();
    }

    private static TxnOp delete(KeySpan span) {
        return KeyWrites.delete(KeySelector.newBuilder().setSpan(span).build());
    }
}
