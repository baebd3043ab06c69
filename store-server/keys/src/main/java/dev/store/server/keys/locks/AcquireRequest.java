package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;

/**
 * A validated request to acquire a lock.
 *
 * @param queue the queue to join
 * @param leaseId the lease of the entry
 * @param ttlMs if not 0, the lease is granted with this TTL together with the entry
 * @param waitMs the timeout; 0 for a try-lock
 * @param value the value that the holder publishes
 * @param call a random id of this call
 */
record AcquireRequest(
        Caller caller,
        LockId lock,
        String owner,
        LockQueue queue,
        long leaseId,
        long ttlMs,
        long waitMs,
        ByteString value,
        long call) {

    /** Whether the lease is granted and revoked together with the entry. */
    boolean ownLease() {
        return ttlMs != 0;
    }

    ByteString ownerKey() {
        return ownerKey(lock.name(), leaseId, owner);
    }

    static ByteString ownerKey(String name, long leaseId, String owner) {
        return RecordKey.of(RecordKind.LOCK_OWNER, name, Long.toHexString(leaseId), owner);
    }
}
