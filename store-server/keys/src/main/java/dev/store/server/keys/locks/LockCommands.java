package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LockOwnerRecord;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Optional;

/** Builds the transactions of locks. Each is one command. */
final class LockCommands {
    /** Up to this many permits, the result of {@link #enter} shows whether one was free. */
    private static final int COUNTED_PERMITS = 64;

    private LockCommands() {}

    /**
     * Joins the queue. It fails if the owner is already in the queue, if the name is in use in a conflicting mode, or
     * if a try-lock would have to wait.
     *
     * <p>Results of {@code then}: the put of the owner, the put of the entry, the owner record, the queue heads that
     * decide the grant. Results of {@code otherwise}: the owner record, {@link QueueHeads}.
     */
    static Command enter(AcquireRequest request) {
        String name = request.lock().name();
        LockQueue queue = request.queue();
        RecordCommand txn = RecordCommand.by(request.caller());
        if (request.ownLease()) {
            txn.grant(request.leaseId(), request.ttlMs());
        }
        txn.whenMissing(LockOps.key(request.ownerKey()));
        requireNoConflictingMode(txn, name, queue);
        if (request.waitMs() == 0) {
            requireUncontended(txn, name, queue);
        }
        txn.then(LockOps.put(request.ownerKey(), ownerRecord(request), request.leaseId()))
                .then(LockOps.append(
                        queue.prefix(name),
                        LockWaiterRecord.newBuilder()
                                .setOwner(request.owner())
                                .setValue(request.value())
                                .setFromAddress(request.caller().address())
                                .setFromInterface(request.caller().recordedVia())
                                .build(),
                        request.leaseId()))
                .then(LockOps.read(request.ownerKey()));
        if (queue.kind() == LockQueue.Kind.SEMAPHORE) {
            txn.then(LockOps.range(Range.newBuilder()
                    .setKeys(LockOps.prefix(queue.prefix(name)))
                    .setLimit(Math.min(queue.permits(), COUNTED_PERMITS))
                    .setKeysOnly(true)));
        } else {
            txn.then(LockOps.readFirst(LockQueue.EXCLUSIVE.prefix(name)))
                    .then(LockOps.readFirst(LockQueue.SHARED.prefix(name)));
        }
        txn.otherwise(LockOps.read(request.ownerKey()));
        QueueHeads.reads(name).forEach(txn::otherwise);
        return txn.build();
    }

    /** Requires that the name is not in use in a conflicting mode. */
    private static void requireNoConflictingMode(RecordCommand txn, String name, LockQueue queue) {
        ByteString semaphores = LockQueue.semaphorePrefix(name);
        if (queue.kind() != LockQueue.Kind.SEMAPHORE) {
            txn.whenMissing(LockOps.prefix(semaphores));
            return;
        }
        ByteString mine = queue.prefix(name);
        txn.whenMissing(LockOps.prefix(LockQueue.EXCLUSIVE.prefix(name)))
                .whenMissing(LockOps.prefix(LockQueue.SHARED.prefix(name)))
                .whenMissing(LockOps.span(semaphores, mine))
                .whenMissing(LockOps.span(KeyRange.successor(mine), KeyRange.successor(semaphores)));
    }

    private static void requireUncontended(RecordCommand txn, String name, LockQueue queue) {
        // A compare cannot count permits, so a try-lock on a semaphore checks first, and withdraws if it must wait.
        if (queue.kind() != LockQueue.Kind.SEMAPHORE) {
            txn.whenMissing(LockOps.prefix(LockQueue.EXCLUSIVE.prefix(name)));
            if (queue.kind() == LockQueue.Kind.EXCLUSIVE) {
                txn.whenMissing(LockOps.prefix(LockQueue.SHARED.prefix(name)));
            }
        }
    }

    private static LockOwnerRecord ownerRecord(AcquireRequest request) {
        return LockOwnerRecord.newBuilder()
                .setQueue(request.queue().part())
                .setCall(request.call())
                .setOwnLease(request.ownLease())
                .build();
    }

    /** The fencing token of the entry that {@link #enter} created. */
    static long token(TxnResult entered) {
        return RecordKey.number(entered.getResults(1).getPut().getKey());
    }

    /** Whether the entry that {@link #enter} created was granted immediately; false if that is not known. */
    static boolean isGranted(AcquireRequest request, TxnResult entered) {
        long token = token(entered);
        return switch (request.queue().kind()) {
            case EXCLUSIVE -> isFirst(LockOps.found(entered, 3), token) && isFirst(LockOps.found(entered, 4), token);
            case SHARED -> isFirst(LockOps.found(entered, 3), token);
            case SEMAPHORE ->
                entered.getResults(3).getRange().getEntriesList().stream()
                        .anyMatch(entry -> QueueHeads.token(entry) == token);
        };
    }

    /**
     * Whether an entry may hold a permit although {@link #isGranted} returned false, because not all permits were counted.
     */
    static boolean mayBeGranted(AcquireRequest request) {
        return request.queue().kind() == LockQueue.Kind.SEMAPHORE
                && request.queue().permits() > COUNTED_PERMITS;
    }

    private static boolean isFirst(Optional<KeyValue> head, long token) {
        return head.isEmpty() || QueueHeads.token(head.get()) >= token;
    }

    /** Makes a call the owner of an entry that another call created. Result of {@code otherwise}: owner record. */
    static Command attach(AcquireRequest request, KeyValue owner) {
        return RecordCommand.by(request.caller().with(null))
                .whenModifiedAt(request.ownerKey(), owner.getModRevision())
                .then(LockOps.change(
                        request.ownerKey(),
                        LockOps.owner(owner.getValue()).toBuilder()
                                .setCall(request.call())
                                .setFoundHolding(request.waitMs() == 0)
                                .build()))
                .otherwise(LockOps.read(request.ownerKey()))
                .build();
    }

    /** Removes an entry if the call still owns it. */
    static Command withdraw(AcquireRequest request, long token, long ownerRevision) {
        return RecordCommand.by(request.caller().with(null))
                .whenModifiedAt(request.ownerKey(), ownerRevision)
                .then(LockOps.delete(request.ownerKey()))
                .then(LockOps.delete(request.queue().key(request.lock().name(), token)))
                .build();
    }

    /**
     * Removes an entry by its token. Results of {@code then}: the deletions of owner and entry. Results of
     * {@code otherwise}: {@link QueueHeads}.
     */
    static Command unlock(Caller caller, LockId lock, ByteString ownerKey, long token, LockQueue queue) {
        RecordCommand txn = RecordCommand.by(caller)
                .whenCreatedAt(ownerKey, token)
                .then(LockOps.delete(ownerKey))
                .then(LockOps.delete(queue.key(lock.name(), token)));
        QueueHeads.reads(lock.name()).forEach(txn::otherwise);
        return txn.build();
    }

    /** Changes the value of an entry that holds the lock. */
    static Command proclaim(Caller caller, LockId lock, long token, LockQueue queue, LockWaiterRecord changed) {
        RecordCommand txn = RecordCommand.by(caller).then(LockOps.change(queue.key(lock.name(), token), changed));
        txn.requireLock(lock.name(), token);
        return txn.build();
    }
}
