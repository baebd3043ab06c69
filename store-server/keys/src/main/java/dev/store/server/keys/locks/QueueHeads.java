package dev.store.server.keys.locks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnResult;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.LockWaiterRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first entry in each of a lock's wait queues (exclusive, shared and semaphore), as read by one transaction.
 *
 * @param exclusive the first exclusive entry
 * @param shared the first shared entry
 * @param permit the first semaphore entry
 */
record QueueHeads(Optional<KeyValue> exclusive, Optional<KeyValue> shared, Optional<KeyValue> permit) {
    /** The reads, in the order in which {@link #of} expects their results. */
    static List<TxnOp> reads(String name) {
        return List.of(
                LockOps.readFirst(LockQueue.EXCLUSIVE.prefix(name)),
                LockOps.readFirst(LockQueue.SHARED.prefix(name)),
                LockOps.readFirst(LockQueue.semaphorePrefix(name)));
    }

    /** Extracts the heads from the results of {@link #reads}, which start at the given index. */
    static QueueHeads of(TxnResult result, int index) {
        return new QueueHeads(
                LockOps.found(result, index), LockOps.found(result, index + 1), LockOps.found(result, index + 2));
    }

    /** The entry that has held the lock longest. */
    Optional<KeyValue> holder() {
        if (exclusive.isPresent() && shared.isPresent()) {
            return token(exclusive.get()) < token(shared.get()) ? exclusive : shared;
        }
        return exclusive.or(() -> shared).or(() -> permit);
    }

    /** The lock's current mode, if it conflicts with the requested one. */
    Optional<LockQueue> conflict(LockQueue wanted) {
        Optional<LockQueue> present = holder().map(QueueHeads::queue);
        return present.filter(
                        queue -> wanted.kind() == LockQueue.Kind.SEMAPHORE || queue.kind() == LockQueue.Kind.SEMAPHORE)
                .filter(queue -> !queue.equals(wanted));
    }

    private static LockQueue queue(KeyValue entry) {
        return LockQueue.of(RecordKey.parts(entry.getKey(), 2).get(1));
    }

    static long token(KeyValue entry) {
        return RecordKey.number(entry.getKey());
    }

    /** The error details that describe the holder. */
    Map<String, String> details() {
        return holder().map(entry -> Map.of(
                        "holder_token", Long.toString(token(entry)),
                        "holder_owner", owner(entry),
                        "holder_lease_id", Long.toString(entry.getLeaseId())))
                .orElse(Map.of());
    }

    StoreException notHeld(String name, long token) {
        return new StoreException(
                ErrorCode.LOCK_NOT_HELD,
                "token: " + token + " is not in the queue of lock \"" + name
                        + "\" for this lease and owner (expected: the token of the grant; " + heldBy() + ")",
                details(),
                null);
    }

    StoreException timeout(String name, long waitMs) {
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "lock \"" + name + "\" was not granted within " + waitMs + " ms (" + heldBy() + ")",
                details(),
                null);
    }

    private String heldBy() {
        return holder().map(entry -> "it is held by \"" + owner(entry) + "\" with token " + token(entry))
                .orElse("it has no holder");
    }

    private static String owner(KeyValue entry) {
        try {
            return LockWaiterRecord.parseFrom(entry.getValue()).getOwner();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a lock record cannot be parsed", e);
        }
    }
}
