package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One member's address, the channel to it, and how it behaved lately. Thread-safe. */
final class Endpoint {
    private static final long FIRST_PENALTY_NANOS = 100_000_000L;
    private static final long LONGEST_PENALTY_NANOS = 5_000_000_000L;
    private static final long CONNECTING_NANOS = 4_000_000_000L;

    private final String address;
    private final ChannelMaker maker;
    private volatile @Nullable ManagedChannel channel;
    private long openedNanos;
    private volatile int failures;
    private volatile long avoidUntilNanos;
    private volatile boolean closed;

    Endpoint(String address, ChannelMaker maker) {
        this.address = address;
        this.maker = maker;
    }

    String address() {
        return address;
    }

    /** The channel, made on first use. */
    ManagedChannel channel() {
        ManagedChannel open = channel;
        return open != null ? open : open();
    }

    private synchronized ManagedChannel open() {
        ManagedChannel open = channel;
        if (open == null) {
            open = maker.make(address);
            openedNanos = System.nanoTime();
            channel = open;
            if (closed) {
                open.shutdownNow();
            }
        }
        return open;
    }

    /** Starts to connect in the background if necessary; returns whether the connection is established already. */
    boolean connect() {
        return channel().getState(true) == ConnectivityState.READY;
    }

    /** Whether it failed a moment ago, so that another is to be preferred. */
    boolean avoided(long nowNanos) {
        return failures > 0 && avoidUntilNanos - nowNanos > 0;
    }

    /** Until when it is better avoided, in {@link System#nanoTime} terms. */
    long avoidUntilNanos() {
        return avoidUntilNanos;
    }

    void succeeded() {
        maker.coldStart().end();
        if (failures != 0) {
            failures = 0;
        }
    }

    /** Takes note of a failed attempt on {@code used}. */
    synchronized void failed(ErrorCode code, ManagedChannel used) {
        switch (code) {
            case UNREACHABLE -> {
                // A channel waits up to two minutes before it dials again; a new one dials at once.
                if (channel == used && !closed && !isStillConnecting(used)) {
                    channel = null;
                    used.shutdown();
                }
                punish();
            }
            // One that is full is not asked again at once either: others may have room.
            case CONNECTION_LOST, NO_LEADER, NOT_READY, REVISION_NOT_REACHED, DEADLINE_EXCEEDED, OVERLOADED -> punish();
            default -> {
                // An answer about the request, not about the member.
            }
        }
    }

    /** Whether it was just begun: what a slow machine has done of the work is not to be thrown away. */
    private boolean isStillConnecting(ManagedChannel used) {
        return (System.nanoTime() - openedNanos < CONNECTING_NANOS
                        || maker.coldStart().lasts())
                && used.getState(false) == ConnectivityState.CONNECTING;
    }

    /** Whether nothing says that it cannot be reached but that this process has just begun. */
    boolean needsMoreTime() {
        ManagedChannel open = channel;
        return open != null && maker.coldStart().lasts() && open.getState(false) == ConnectivityState.CONNECTING;
    }

    private void punish() {
        long now = System.nanoTime();
        if (avoided(now)) {
            return; // Calls that failed together count once.
        }
        int count = Math.min(failures + 1, 16);
        long penalty = Math.min(LONGEST_PENALTY_NANOS, FIRST_PENALTY_NANOS << (count - 1));
        avoidUntilNanos = now + penalty / 2 + ThreadLocalRandom.current().nextLong(penalty / 2 + 1);
        failures = count;
    }

    synchronized void close() {
        closed = true;
        ManagedChannel open = channel;
        if (open != null) {
            open.shutdownNow();
        }
    }
}
