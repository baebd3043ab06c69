package dev.store.api.client;

import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;

/** A put of one key. Created by {@link Op#put}; immutable. */
public final class PutOp implements Op {
    private final Put put;

    private PutOp(Put put) {
        this.put = put;
    }

    static PutOp of(Bytes key, Bytes value) {
        return new PutOp(Put.newBuilder()
                .setKey(key.toByteString())
                .setValue(value.toByteString())
                .build());
    }

    /** Attaches the key to a lease, so that it is deleted with the lease. The default, 0, detaches it. */
    public PutOp lease(long leaseId) {
        return new PutOp(put.toBuilder().setLeaseId(leaseId).build());
    }

    /** Also returns the previous entry. */
    public PutOp returnPrevious() {
        return new PutOp(put.toBuilder().setReturnPrevious(true).build());
    }

    /** Keeps the current value and changes only the lease. Pass {@link Bytes#EMPTY} as the value. */
    public PutOp keepValue() {
        return new PutOp(put.toBuilder().setKeepValue(true).build());
    }

    /** Keeps the current lease and changes only the value. */
    public PutOp keepLease() {
        return new PutOp(put.toBuilder().setKeepLease(true).build());
    }

    /**
     * Appends the transaction's revision to the key, as 8 big-endian bytes, so that keys with the same prefix sort in
     * creation order. The response has the complete key.
     */
    public PutOp sequential() {
        return new PutOp(put.toBuilder().setAppendRevision(true).build());
    }

    /**
     * Requires that this fencing token still holds the lock. Otherwise the write fails with LOCK_NOT_HELD and changes
     * nothing. At most 16 locks can be required.
     */
    public PutOp requireLock(String name, long token) {
        return new PutOp(put.toBuilder()
                .addRequiredLocks(LockGuard.newBuilder().setName(name).setToken(token))
                .build());
    }

    Put toProto() {
        return put;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PutOp that && put.equals(that.put);
    }

    @Override
    public int hashCode() {
        return put.hashCode();
    }

    @Override
    public String toString() {
        return "put " + Bytes.of(put.getKey());
    }
}
