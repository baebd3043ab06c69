package dev.store.server.core.admission;

import dev.store.api.error.StoreException;
import dev.store.raft.v1.ClientLoad;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures whether the ports of this member keep up with their clients. The leader pauses expiry while they do not. */
public final class LoadMonitor {
    /** How often to call {@link #check}. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    /** A finding lasts for this many checks, so that the next health report carries it. */
    private static final int HELD_CHECKS = 5;

    /** An event loop delays heartbeats if it has not run a task after this many checks. */
    private static final int DELAYED_CHECKS = 4;

    /** A refusal is a problem of the member for this many checks. */
    private static final int REFUSAL_CHECKS = 40;

    /** A shorter wait of a new connection leaves an instance with the default TTL enough time for its heartbeat. */
    private static final Duration HARMFUL_WAIT = Duration.ofSeconds(3);

    /** The number of checks since each event loop last ran a probe. */
    private final Map<EventExecutor, AtomicInteger> loops = new ConcurrentHashMap<>();

    private final AtomicBoolean backlog = new AtomicBoolean();
    private final AtomicBoolean delay = new AtomicBoolean();

    private final AtomicInteger refusalChecksLeft = new AtomicInteger();
    private volatile String refusal = "";

    // Used only by the checking thread.
    private long checks;
    private long backlogUntilCheck;
    private long delayedUntilCheck;

    /** Adds event loops that read heartbeats. */
    public void watch(EventLoopGroup group) {
        group.forEach(loop -> loops.put(loop, new AtomicInteger()));
    }

    /** Records that a heartbeat, or a connection that may carry one, was refused or had to wait. */
    public void noteBacklog() {
        backlog.set(true);
    }

    /** Records that a request has waited a second for an event loop, outside the loop's own queue. */
    public void noteDelay() {
        delay.set(true);
    }

    /**
     * Records that a new connection has waited for its event loop. A full member's refusals send registered applications to
     * new connections, together with their heartbeats. So a long wait on such a member is a delay.
     */
    public void noteWaitingConnection(Duration waited) {
        noteBacklog();
        if (waited.compareTo(HARMFUL_WAIT) >= 0 && refusalChecksLeft.get() > 0) {
            noteDelay();
        }
    }

    /** Records that a call was refused because the member is full. */
    public void noteRefusal(StoreException error) {
        refusal = String.valueOf(error.getMessage());
        refusalChecksLeft.set(REFUSAL_CHECKS);
    }

    /** The messages for {@code store status}. */
    public List<String> problems() {
        return refusalChecksLeft.get() == 0 ? List.of() : List.of("refuses clients: " + refusal);
    }

    /** Probes the event loops, and returns the current load. */
    public ClientLoad check() {
        checks++;
        refusalChecksLeft.updateAndGet(left -> Math.max(0, left - 1));
        loops.keySet().removeIf(EventExecutor::isShuttingDown);
        loops.forEach((loop, missed) -> {
            int late = missed.getAndIncrement();
            if (late == 0) {
                loop.execute(() -> missed.set(0));
            } else if (late < DELAYED_CHECKS) {
                noteBacklog();
            } else {
                delayedUntilCheck = checks + HELD_CHECKS;
            }
        });
        if (delay.getAndSet(false)) {
            delayedUntilCheck = checks + HELD_CHECKS;
        }
        if (backlog.getAndSet(false)) {
            backlogUntilCheck = checks + HELD_CHECKS;
        }
        if (checks < delayedUntilCheck) {
            return ClientLoad.CLIENT_LOAD_DELAYED;
        }
        return checks < backlogUntilCheck ? ClientLoad.CLIENT_LOAD_BACKLOG : ClientLoad.CLIENT_LOAD_UNSPECIFIED;
    }
}
