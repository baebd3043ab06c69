package dev.store.server.keys.locks;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.LockQueue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the errors of lock requests. */
final class LockErrors {
    private LockErrors() {}

    static StoreException timeout(AcquireRequest request, @Nullable QueueEntry holder) {
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "lock \"" + request.lock().name() + "\" was not granted within " + request.waitMs() + " ms ("
                        + (holder == null
                                ? "it no longer has a holder"
                                : "it is held by \"" + holder.owner() + "\" with token " + holder.token())
                        + ")",
                holder == null
                        ? Map.of()
                        : Map.of(
                                "holder_token", Long.toString(holder.token()),
                                "holder_owner", holder.owner(),
                                "holder_lease_id", Long.toString(holder.leaseId())),
                null);
    }

    static StoreException lost(AcquireRequest request, String why) {
        return new StoreException(
                ErrorCode.LOCK_LOST,
                "lock \"" + request.lock().name() + "\": the entry of owner \"" + request.owner() + "\" under lease "
                        + request.leaseId() + " was lost: " + why);
    }

    static StoreException notInQueue(String name, String owner, long leaseId) {
        return new StoreException(
                ErrorCode.LOCK_NOT_HELD,
                "lock \"" + name + "\": owner \"" + owner + "\" is not in its queue under lease " + leaseId
                        + " (expected: an owner that holds or waits for the lock)");
    }

    static StoreException mismatch(AcquireRequest request, LockQueue present) {
        return new StoreException(
                ErrorCode.LOCK_MISMATCH,
                "lock \"" + request.lock().name() + "\": requested as " + describe(request.queue()) + " (expected: "
                        + describe(present) + ", which is how it is currently used)");
    }

    /** The error for an owner that is already in the queue with a different mode. */
    static StoreException queuedInOtherMode(AcquireRequest request, LockQueue present) {
        return new StoreException(
                ErrorCode.LOCK_MISMATCH,
                "lock \"" + request.lock().name() + "\": requested as " + describe(request.queue()) + " by owner \""
                        + request.owner()
                        + "\", which is already in the queue for " + describe(present)
                        + " (expected: the same mode; or unlock first)");
    }

    private static String describe(LockQueue queue) {
        return switch (queue.kind()) {
            case EXCLUSIVE -> "an exclusive lock";
            case SHARED -> "a shared lock";
            case SEMAPHORE -> "a semaphore of " + queue.permits() + " permits";
        };
    }
}
