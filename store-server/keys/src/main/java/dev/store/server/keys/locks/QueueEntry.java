package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.LockHolder;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockWaiter;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.server.kernel.records.RecordCreator;

/**
 * An entry in the queue of a lock.
 *
 * @param token its fencing token
 * @param queue which of the lock's queues it is in
 * @param leaseId the lease that it is attached to
 * @param sinceMs the leader's time at its creation, in ms since 1970
 * @param revision the revision of its last change
 * @param creator the caller that created it
 */
record QueueEntry(
        long token,
        LockQueue queue,
        String owner,
        long leaseId,
        ByteString value,
        long sinceMs,
        long revision,
        RecordCreator creator) {

    /** The estimated heap size. */
    int sizeBytes() {
        return 360 + owner.length() + value.size();
    }

    /** Reads the record of an entry. */
    static QueueEntry of(ByteString key, KeyRecord stored) {
        LockWaiterRecord waiter;
        try {
            waiter = LockWaiterRecord.parseFrom(stored.value());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a lock record cannot be parsed", e);
        }
        return new QueueEntry(
                RecordKey.number(key),
                LockQueue.of(RecordKey.parts(key, 2).get(1)),
                waiter.getOwner(),
                stored.leaseId(),
                waiter.getValue(),
                stored.createdAtMs(),
                stored.modRevision(),
                RecordCreator.of(stored, waiter.getPrincipal(), waiter.getFromAddress(), waiter.getFromInterface()));
    }

    /** The API form of an entry that holds the lock. */
    LockHolder holder() {
        return LockHolder.newBuilder()
                .setOwner(owner)
                .setLeaseId(leaseId)
                .setMode(mode())
                .setToken(token)
                .setValue(value)
                .setSinceMs(sinceMs)
                .setValueRevision(revision)
                .setPrincipal(creator.principal())
                .setFromAddress(creator.address())
                .setFromInterface(creator.via())
                .build();
    }

    /** The API form of a waiting entry. */
    LockWaiter waiter() {
        return LockWaiter.newBuilder()
                .setOwner(owner)
                .setLeaseId(leaseId)
                .setMode(mode())
                .setSinceMs(sinceMs)
                .setPrincipal(creator.principal())
                .setFromAddress(creator.address())
                .setFromInterface(creator.via())
                .build();
    }

    private LockMode mode() {
        return switch (queue.kind()) {
            case EXCLUSIVE -> LockMode.LOCK_MODE_EXCLUSIVE;
            case SHARED -> LockMode.LOCK_MODE_SHARED;
            case SEMAPHORE -> LockMode.LOCK_MODE_PERMIT;
        };
    }
}
