package dev.store.api.client;

import dev.store.api.v1.Delete;
import dev.store.api.v1.LockGuard;

/** A deletion of keys. Created by {@link Op#delete}; immutable. It is not an error if no key matches. */
public final class DeleteOp implements Op {
    private final Delete delete;

    private DeleteOp(Delete delete) {
        this.delete = delete;
    }

    static DeleteOp of(Keys keys) {
        return new DeleteOp(
                Delete.newBuilder().setKeys(keys.toProto()).setAll(keys.isAll()).build());
    }

    /** Also returns the deleted entries, which may total at most 4 MiB. */
    public DeleteOp returnPrevious() {
        return new DeleteOp(delete.toBuilder().setReturnPrevious(true).build());
    }

    /**
     * Requires that this fencing token still holds the lock. Otherwise the write fails with LOCK_NOT_HELD and changes
     * nothing. At most 16 locks can be required.
     */
    public DeleteOp requireLock(String name, long token) {
        return new DeleteOp(delete.toBuilder()
                .addRequiredLocks(LockGuard.newBuilder().setName(name).setToken(token))
                .build());
    }

    Delete toProto() {
        return delete;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DeleteOp that && delete.equals(that.delete);
    }

    @Override
    public int hashCode() {
        return delete.hashCode();
    }

    @Override
    public String toString() {
        return "delete " + delete.getKeys();
    }
}
