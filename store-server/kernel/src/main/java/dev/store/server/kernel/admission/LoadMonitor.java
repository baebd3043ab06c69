package dev.store.server.kernel.admission;

import dev.store.api.error.StoreException;
import dev.store.raft.v1.ClientLoad;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures whether the ports of this member keep up with their clients, so that the leader can extend leases (ADR 0038). A <em>delay</em>
 * affects the clients that use this member, and a <em>backlog</em> only those that are looking for a member.
 */
public final class LoadMonitor {
    /** How often to call {@link #check}. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    /** A shorter wait does no harm. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    /** A finding lasts for this many checks, so that the next health report carries it. */
    private static final int HELD_CHECKS = 5;

    /** A member counts as full for this many checks after a refusal. */
    private static final int FULL_CHECKS = 40;

    private final AdmissionQueue queue;

    /** The number of checks since each event loop last ran a probe. */
    private final Map<EventExecutor, AtomicInteger> loops = new ConcurrentHashMap<>();

    /** Written only by the checking thread. */
    private volatile long checks;

    private volatile long waitedUntilCheck;
    private volatile long backlogUntilCheck;
    private volatile long delayUntilCheck;
    private volatile long fullUntilCheck;
    private volatile String refusal = "";

    public LoadMonitor(AdmissionQueue queue) {
        this.queue = queue;
    }

    /** Adds event loops that read heartbeats. */
    public void watch(EventLoopGroup group) {
        group.forEach(loop -> loops.put(loop, new AtomicInteger()));
    }

    /** Records that new clients wait, for example because the member is still starting. */
    public void noteBacklog() {
        backlogUntilCheck = checks + HELD_CHECKS;
    }

    /** Records that a heartbeat, or a connection that may carry one, was refused or delayed. */
    public void noteDelay() {
        delayUntilCheck = checks + HELD_CHECKS;
    }

    /** Records that a call was refused because the member is full. */
    public void noteRefusal(StoreException error) {
        refusal = String.valueOf(error.getMessage());
        fullUntilCheck = checks + FULL_CHECKS;
    }

    /** The messages for {@code store status}. */
    public List<String> problems() {
        return checks < fullUntilCheck ? List.of("refuses clients: " + refusal) : List.of();
    }

    /** Whether new clients wait to be served, or have just had to, so that optional work should leave the CPU to them. */
    public boolean connectionsWait() {
        return checks < waitedUntilCheck || queue.longestWaitNanos(AdmissionQueue.Kind.CONNECTION) >= 0;
    }

    /** Probes the event loops and the queue, and returns the current load. */
    public ClientLoad check() {
        long check = checks + 1;
        checks = check;
        loops.keySet().removeIf(EventExecutor::isShuttingDown);
        loops.forEach((loop, missed) -> {
            int late = missed.getAndIncrement();
            if (late == 0) {
                loop.execute(() -> missed.set(0));
            } else if (late >= LONG_WAIT.dividedBy(INTERVAL)) {
                noteDelay();
            }
        });
        long waitNanos = queue.longestWaitNanos(AdmissionQueue.Kind.CONNECTION);
        if (Math.max(waitNanos, queue.longestWaitNanos(AdmissionQueue.Kind.SUBSCRIPTION)) >= INTERVAL.toNanos()) {
            // Clients reconnect in waves.
            waitedUntilCheck = check + 2 * HELD_CHECKS;
        }
        if (waitNanos >= LONG_WAIT.toNanos()) {
            noteBacklog();
        }
        // The heartbeats of this member's own clients need new connections too: over HTTP, and after it has closed or
        // refused one.
        if (queue.longestWaitNanos(AdmissionQueue.Kind.HTTP_CONNECTION) >= LONG_WAIT.toNanos()
                || (waitNanos >= LONG_WAIT.toNanos() && check < fullUntilCheck)) {
            noteDelay();
        }
        if (check < delayUntilCheck) {
            return ClientLoad.CLIENT_LOAD_DELAYED;
        }
        return check < backlogUntilCheck ? ClientLoad.CLIENT_LOAD_BACKLOG : ClientLoad.CLIENT_LOAD_UNSPECIFIED;
    }
}
