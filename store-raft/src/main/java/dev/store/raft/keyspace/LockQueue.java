package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;

/**
 * One of the wait queues of a lock. Its entries are the records in one key range, ordered by fencing token.
 *
 * <p>The exclusive and shared entries of a lock are in two queues that are served as one, in token order. A semaphore
 * has one queue, whose name includes the number of permits. A name is used either as a lock or as a semaphore with one
 * number of permits: while it has entries, other uses are refused.
 *
 * @param kind the kind of the queue
 * @param permits the maximum number of concurrent holders: 1 for an exclusive lock, 0 (unlimited) for a shared lock,
 *     and at least 1 for a semaphore
 */
public record LockQueue(Kind kind, int permits) {
    /** The kind of access that the entries request. */
    public enum Kind {
        /** Exclusive access. */
        EXCLUSIVE,
        /** Access shared with other entries of this kind. */
        SHARED,
        /** One of several permits. */
        SEMAPHORE
    }

    /** The queue of exclusive requests. */
    public static final LockQueue EXCLUSIVE = new LockQueue(Kind.EXCLUSIVE, 1);

    /** The queue of shared requests. */
    public static final LockQueue SHARED = new LockQueue(Kind.SHARED, 0);

    private static final ByteString SEMAPHORES = ByteString.copyFromUtf8("s");

    /** The queue of a semaphore. */
    public static LockQueue semaphore(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("permits: " + permits + " (expected: at least 1)");
        }
        return new LockQueue(Kind.SEMAPHORE, permits);
    }

    /** The key component that names the queue. */
    public String part() {
        return switch (kind) {
            case EXCLUSIVE -> "x";
            case SHARED -> "r";
            case SEMAPHORE -> "s" + permits;
        };
    }

    /** The queue that a {@linkplain #part part} of a key names. */
    public static LockQueue of(String part) {
        return switch (part) {
            case "x" -> EXCLUSIVE;
            case "r" -> SHARED;
            default -> semaphore(Integer.parseInt(part.substring(1)));
        };
    }

    /** The key prefix of the queue's entries. The token follows as eight bytes. */
    public ByteString prefix(String name) {
        return RecordKey.of(RecordKind.LOCK_WAITER, name, part());
    }

    /** The key of the entry with a token. */
    public ByteString key(String name, long token) {
        return RecordKey.numbered(prefix(name), token);
    }

    /** The key prefix of a semaphore's entries, for any number of permits. */
    public static ByteString semaphorePrefix(String name) {
        return RecordKey.of(RecordKind.LOCK_WAITER, name).concat(SEMAPHORES);
    }
}
