package dev.store.server.service.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LockOwnerRecord;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.server.core.records.RecordCommand;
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
     * decide the grant. Results of {@code otherwise}: the owner record, {@link Heads}.
     */
    static Command enter(LockAsk ask) {
        String name = ask.lock().name();
        LockQueue queue = ask.queue();
        RecordCommand txn = RecordCommand.by(ask.caller());
        if (ask.ownLease()) {
            txn.grant(ask.leaseId(), ask.ttlMs());
        }
        txn.whenMissing(LockOps.key(ask.ownerKey()));
        otherUse(txn, name, queue);
        if (ask.waitMs() == 0) {
            nobodyBefore(txn, name, queue);
        }
        txn.then(LockOps.put(ask.ownerKey(), ownerRecord(ask), ask.leaseId()))
                .then(LockOps.append(
                        queue.prefix(name),
                        LockWaiterRecord.newBuilder()
                                .setOwner(ask.owner())
                                .setValue(ask.value())
                                .setFromAddress(ask.caller().address())
                                .setFromInterface(ask.caller().recordedVia())
                                .build(),
                        ask.leaseId()))
                .then(LockOps.read(ask.ownerKey()));
        if (queue.kind() == LockQueue.Kind.SEMAPHORE) {
            txn.then(LockOps.range(Range.newBuilder()
                    .setKeys(LockOps.prefix(queue.prefix(name)))
                    .setLimit(Math.min(queue.permits(), COUNTED_PERMITS))
                    .setKeysOnly(true)));
        } else {
            txn.then(LockOps.readFirst(LockQueue.EXCLUSIVE.prefix(name)))
                    .then(LockOps.readFirst(LockQueue.SHARED.prefix(name)));
        }
        txn.otherwise(LockOps.read(ask.ownerKey()));
        Heads.reads(name).forEach(txn::otherwise);
        return txn.build();
    }

    /** Requires that the name is not in use in a conflicting mode. */
    private static void otherUse(RecordCommand txn, String name, LockQueue queue) {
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

    private static void nobodyBefore(RecordCommand txn, String name, LockQueue queue) {
        // A compare cannot count permits, so a try-lock on a semaphore checks first, and withdraws if it must wait.
        if (queue.kind() != LockQueue.Kind.SEMAPHORE) {
            txn.whenMissing(LockOps.prefix(LockQueue.EXCLUSIVE.prefix(name)));
            if (queue.kind() == LockQueue.Kind.EXCLUSIVE) {
                txn.whenMissing(LockOps.prefix(LockQueue.SHARED.prefix(name)));
            }
        }
    }

    private static LockOwnerRecord ownerRecord(LockAsk ask) {
        return LockOwnerRecord.newBuilder()
                .setQueue(ask.queue().part())
                .setCall(ask.call())
                .setOwnLease(ask.ownLease())
                .build();
    }

    /** The fencing token of the entry that {@link #enter} created. */
    static long token(TxnResult entered) {
        return RecordKey.number(entered.getResults(1).getPut().getKey());
    }

    /** Whether the entry that {@link #enter} created was granted immediately; false if that is not known. */
    static boolean served(LockAsk ask, TxnResult entered) {
        long token = token(entered);
        return switch (ask.queue().kind()) {
            case EXCLUSIVE -> isFirst(LockOps.found(entered, 3), token) && isFirst(LockOps.found(entered, 4), token);
            case SHARED -> isFirst(LockOps.found(entered, 3), token);
            case SEMAPHORE ->
                entered.getResults(3).getRange().getEntriesList().stream()
                        .anyMatch(entry -> Heads.token(entry) == token);
        };
    }

    /**
     * Whether an entry may hold a permit although {@link #served} returned false, because not all permits were counted.
     */
    static boolean mayBeServed(LockAsk ask) {
        return ask.queue().kind() == LockQueue.Kind.SEMAPHORE && ask.queue().permits() > COUNTED_PERMITS;
    }

    private static boolean isFirst(Optional<KeyValue> head, long token) {
        return head.isEmpty() || Heads.token(head.get()) >= token;
    }

    /** Makes a call the owner of an entry that another call created. Result of {@code otherwise}: owner record. */
    static Command attach(LockAsk ask, KeyValue owner) {
        return RecordCommand.by(ask.caller().with(null))
                .whenModifiedAt(ask.ownerKey(), owner.getModRevision())
                .then(LockOps.change(
                        ask.ownerKey(),
                        LockOps.owner(owner.getValue()).toBuilder()
                                .setCall(ask.call())
                                .setFoundHolding(ask.waitMs() == 0)
                                .build()))
                .otherwise(LockOps.read(ask.ownerKey()))
                .build();
    }

    /** Removes an entry if the call still owns it. */
    static Command withdraw(LockAsk ask, long token, long ownerRevision) {
        return RecordCommand.by(ask.caller().with(null))
                .whenModifiedAt(ask.ownerKey(), ownerRevision)
                .then(LockOps.delete(ask.ownerKey()))
                .then(LockOps.delete(ask.queue().key(ask.lock().name(), token)))
                .build();
    }

    /**
     * Removes an entry by its token. Results of {@code then}: the deletions of owner and entry. Results of
     * {@code otherwise}: {@link Heads}.
     */
    static Command unlock(Caller caller, LockId lock, ByteString ownerKey, long token, LockQueue queue) {
        RecordCommand txn = RecordCommand.by(caller)
                .whenCreatedAt(ownerKey, token)
                .then(LockOps.delete(ownerKey))
                .then(LockOps.delete(queue.key(lock.name(), token)));
        Heads.reads(lock.name()).forEach(txn::otherwise);
        return txn.build();
    }

    /** Changes the value of an entry that holds the lock. */
    static Command proclaim(Caller caller, LockId lock, long token, LockQueue queue, LockWaiterRecord changed) {
        RecordCommand txn = RecordCommand.by(caller).then(LockOps.change(queue.key(lock.name(), token), changed));
        txn.requireLock(lock.name(), token);
        return txn.build();
    }

    /** The key prefix of all entries in the queue of a lock. */
    static ByteString everyone(String name) {
        return RecordKey.of(RecordKind.LOCK_WAITER, name);
    }
}
