package dev.store.server.core.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * An asynchronous semaphore that serves the oldest waiter while the wait is short, and otherwise the newest. In a long FIFO queue, every
 * client times out before its turn and tries again, so all work is wasted.
 */
final class AdaptiveLifoSemaphore {
    /** A waiter can be overtaken only while the oldest one has waited this long. */
    static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    /** A claim to a permit. */
    record Ticket(long number, long sinceNanos, Runnable granted) {}

    private final LongSupplier nanoClock;

    @GuardedBy("this")
    private final NavigableSet<Ticket> waiting = new TreeSet<>(Comparator.comparingLong(Ticket::number));

    @GuardedBy("this")
    private int free;

    @GuardedBy("this")
    private long issued;

    AdaptiveLifoSemaphore(int permits, LongSupplier nanoClock) {
        this.free = permits;
        this.nanoClock = nanoClock;
    }

    /** Claims a permit. The callback runs under the lock, possibly at once, so it should only submit a task. */
    synchronized Ticket acquire(Runnable granted) {
        Ticket ticket = new Ticket(issued++, nanoClock.getAsLong(), granted);
        if (free > 0) {
            free--;
            granted.run();
        } else {
            waiting.add(ticket);
        }
        return ticket;
    }

    /** Returns the ticket's permit, or cancels its wait. Call it exactly once for each ticket. */
    synchronized void release(Ticket ticket) {
        if (waiting.remove(ticket)) {
            return;
        }
        if (waiting.isEmpty()) {
            free++;
            return;
        }
        boolean congested = nanoClock.getAsLong() - waiting.first().sinceNanos >= SHORT_WAIT.toNanos();
        Ticket next = congested ? waiting.last() : waiting.first();
        waiting.remove(next);
        next.granted.run();
    }
}
