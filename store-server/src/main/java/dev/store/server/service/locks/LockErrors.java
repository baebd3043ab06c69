package dev.store.server.service.locks;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.LockQueue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The errors of calls that ask for a lock. */
final class LockErrors {
    private LockErrors() {}

    static StoreException notInTime(LockAsk ask, @Nullable Entry holder) {
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "lock \"" + ask.lock().name() + "\" was not granted within " + ask.waitMs() + " ms ("
                        + (holder == null
                                ? "nobody holds it any more"
                                : "it is held by \"" + holder.owner() + "\" under token " + holder.token())
                        + ")",
                holder == null
                        ? Map.of()
                        : Map.of(
                                "holder_token", Long.toString(holder.token()),
                                "holder_owner", holder.owner(),
                                "holder_lease_id", Long.toString(holder.leaseId())),
                null);
    }

    static StoreException lost(LockAsk ask, String why) {
        return new StoreException(
                ErrorCode.LOCK_LOST,
                "lock \"" + ask.lock().name() + "\": the entry of owner \"" + ask.owner() + "\" under lease "
                        + ask.leaseId() + " is lost: " + why);
    }

    static StoreException noPlace(String name, String owner, long leaseId) {
        return new StoreException(
                ErrorCode.LOCK_NOT_HELD,
                "lock \"" + name + "\": owner \"" + owner + "\" has no place in its queue under lease " + leaseId
                        + " (expected: one)");
    }

    static StoreException mismatch(LockAsk ask, LockQueue present) {
        return new StoreException(
                ErrorCode.LOCK_MISMATCH,
                "lock \"" + ask.lock().name() + "\": asked for as " + said(ask.queue()) + " (expected: " + said(present)
                        + ", as which it is in use)");
    }

    /** The owner has a place already that is of another kind than the one that it asks for now. */
    static StoreException otherPlace(LockAsk ask, LockQueue present) {
        return new StoreException(
                ErrorCode.LOCK_MISMATCH,
                "lock \"" + ask.lock().name() + "\": asked for as " + said(ask.queue()) + " by owner \"" + ask.owner()
                        + "\", who has a place already for " + said(present)
                        + " (expected: the same, or give that back first)");
    }

    private static String said(LockQueue queue) {
        return switch (queue.kind()) {
            case EXCLUSIVE -> "an exclusive lock";
            case SHARED -> "a shared lock";
            case SEMAPHORE -> "a semaphore of " + queue.permits() + " permits";
        };
    }
}
