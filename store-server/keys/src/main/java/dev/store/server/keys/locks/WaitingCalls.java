package dev.store.server.keys.locks;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.HeapScale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Tracks and limits this member's waiting calls, and schedules their timeouts. */
final class WaitingCalls {
    private final ScheduledExecutorService timer;
    private final Set<WaitingCall<?>> inFlight = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    WaitingCalls(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** Registers a call. Fails if there are too many, or if the member is stopping. */
    void admit(WaitingCall<?> call) {
        if (stopped) {
            throw stopping();
        }
        if (inFlight.size() >= HeapScale.of(Limits.LOCK_WAITS_PER_MEMBER)) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "waiting calls: " + HeapScale.of(Limits.LOCK_WAITS_PER_MEMBER)
                            + " (expected: fewer on one member)");
        }
        inFlight.add(call);
        if (stopped) {
            call.stop();
        }
    }

    void ended(WaitingCall<?> call) {
        inFlight.remove(call);
    }

    /** Schedules an action after a delay. */
    Future<?> after(long delayNanos, Runnable action) {
        return timer.schedule(action, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    /**
     * Fails all current and future calls with {@code NOT_READY}. Their entries are kept, so a retry at another member
     * finds them.
     */
    void stop() {
        stopped = true;
        failAll(stopping());
    }

    /** Fails all current calls, and keeps their entries. */
    void failAll(StoreException cause) {
        inFlight.forEach(call -> call.fail(cause));
    }

    static StoreException stopping() {
        return new StoreException(
                ErrorCode.NOT_READY, "the member is stopping; retry at another member, the queue position is kept");
    }
}
