package dev.store.bench.load;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The schedule of an open-loop workload: it assigns operations that are due at a fixed rate to idle clients.
 *
 * <p>An operation is timed from the moment it was due, even if every client was busy then. Otherwise a stalled cluster
 * would get fewer requests exactly while it is slow, and the stall would hardly show in the percentiles (coordinated
 * omission).
 */
final class ArrivalSchedule {
    private final double nanosBetween;
    private final long startNanos;
    private final Deque<Integer> idle = new ArrayDeque<>();
    private long taken;

    ArrivalSchedule(double perSecond, int clients, long startNanos) {
        this.nanosBetween = 1e9 / perSecond;
        this.startNanos = startNanos;
        for (int i = 0; i < clients; i++) {
            idle.add(i);
        }
    }

    /** An operation that is assigned to a client. */
    record Due(int client, long dueNanos) {}

    /** Returns the next operation if it is due and a client is idle, and null otherwise. */
    synchronized @org.jspecify.annotations.Nullable Due take(long nowNanos) {
        if (idle.isEmpty() || nextDue() - nowNanos > 0) {
            return null;
        }
        Due due = new Due(idle.remove(), nextDue());
        taken++;
        return due;
    }

    /** Marks a client as idle again. */
    synchronized void release(int client) {
        idle.add(client);
    }

    /** Returns the time at which the next operation is due. */
    synchronized long nextDueNanos() {
        return nextDue();
    }

    private long nextDue() {
        return startNanos + (long) (taken * nanosBetween);
    }
}
