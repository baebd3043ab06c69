package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One member's address, its channel and its recent failures. Thread-safe. */
final class Endpoint {
    private static final long FIRST_PENALTY_NANOS = 100_000_000L;
    private static final long LONGEST_PENALTY_NANOS = 5_000_000_000L;
    private static final long CONNECTING_NANOS = 4_000_000_000L;

    private final String address;
    private final ChannelFactory channelFactory;
    private final Outage<Endpoint> outage;
    private final long rank = ThreadLocalRandom.current().nextLong();
    private final Set<Runnable> leaveActions = ConcurrentHashMap.newKeySet();
    private volatile @Nullable ManagedChannel channel;
    private long openedNanos;
    private volatile int failures;
    private volatile long avoidUntilNanos = System.nanoTime();
    private volatile boolean failedSinceChosen;
    private volatile boolean closed;

    /** Creates an endpoint that is not among the members that the client chooses from. */
    Endpoint(String address, ChannelFactory channelFactory) {
        this(address, channelFactory, new Outage<>());
    }

    Endpoint(String address, ChannelFactory channelFactory, Outage<Endpoint> outage) {
        this.address = address;
        this.channelFactory = channelFactory;
        this.outage = outage;
    }

    String address() {
        return address;
    }

    /** The random number by which this client orders the members. */
    long rank() {
        return rank;
    }

    /**
     * Registers the action that ends a stream when the client has moved to another member. The action must not block.
     *
     * @return unregisters the action; call it when the stream has closed
     */
    Runnable onLeave(Runnable action) {
        leaveActions.add(action);
        return () -> leaveActions.remove(action);
    }

    /** Whether the client has a connection to this member, or is trying to get one. */
    boolean isInUse() {
        ManagedChannel open = channel;
        return !leaveActions.isEmpty() || (open != null && open.getState(false) != ConnectivityState.IDLE);
    }

    /** Whether the connection is established, including its TLS handshake. */
    boolean isConnected() {
        ManagedChannel open = channel;
        return open != null && open.getState(false) == ConnectivityState.READY;
    }

    /** Ends the registered streams. The connection closes when its other calls have completed, and a new call opens another. */
    void leave() {
        leaveActions.forEach(Runnable::run);
        ManagedChannel open = channel;
        if (open != null) {
            open.enterIdle();
        }
    }

    /** The token that a new call would present; null without one, or while a login is in flight. */
    @Nullable
    String token() {
        return channelFactory.token();
    }

    /** The channel, created on first use. */
    ManagedChannel channel() {
        ManagedChannel open = channel;
        return open != null ? open : open();
    }

    private synchronized ManagedChannel open() {
        ManagedChannel open = channel;
        if (open == null) {
            open = channelFactory.make(address);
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

    /** Whether the member failed recently, so that other members are preferred. */
    boolean avoided(long nowNanos) {
        return failures > 0 && avoidUntilNanos - nowNanos > 0;
    }

    /** The {@link System#nanoTime} until which the member is avoided. */
    long avoidUntilNanos() {
        return avoidUntilNanos;
    }

    /** Whether the member's turn is over. Unlike the time for which it is avoided, this outlasts a caller's backoff. */
    boolean failedSinceChosen() {
        return failures > 0 && failedSinceChosen;
    }

    void chosen() {
        failedSinceChosen = false;
    }

    void succeeded() {
        channelFactory.coldStart().end();
        outage.succeeded();
        if (failures != 0) {
            failures = 0;
        }
    }

    /** Records a failed attempt on the channel {@code used}. */
    synchronized void failed(ErrorCode code, ManagedChannel used) {
        switch (code) {
            case UNREACHABLE -> {
                // The other calls on a discarded channel say nothing about the connection that replaces it.
                if (channel == used) {
                    discard(used);
                    outage.failed(this, code);
                    penalize();
                }
            }
            // An overloaded member is avoided too, because others may have capacity.
            case CONNECTION_LOST, NO_LEADER, NOT_READY, REVISION_NOT_REACHED, DEADLINE_EXCEEDED, OVERLOADED -> {
                outage.failed(this, code);
                penalize();
            }
            default -> {
                // The error is about the request, not about the member.
            }
        }
    }

    /** Records an attempt that timed out before the channel {@code used} had a connection. */
    synchronized void timedOutConnecting(ManagedChannel used) {
        if (channel == used && !isStillConnecting(used)) {
            discard(used);
        }
        failed(ErrorCode.DEADLINE_EXCEEDED, used);
    }

    /**
     * A failed channel reconnects in the background, even if the client no longer needs the member, and fails calls for up to two
     * minutes between its attempts. A new channel connects when a call needs it.
     */
    private void discard(ManagedChannel used) {
        if (!closed) {
            channel = null;
            used.shutdown();
        }
    }

    /**
     * Whether a recent connection attempt is still in progress. On a slow machine, restarting it would waste its work.
     */
    private boolean isStillConnecting(ManagedChannel used) {
        return (System.nanoTime() - openedNanos < CONNECTING_NANOS
                        || channelFactory.coldStart().isActive())
                && used.getState(false) == ConnectivityState.CONNECTING;
    }

    /** Whether the member may be unreachable only because this process is still starting up. */
    boolean needsMoreTime() {
        ManagedChannel open = channel;
        return open != null
                && channelFactory.coldStart().isActive()
                && open.getState(false) == ConnectivityState.CONNECTING;
    }

    private void penalize() {
        failedSinceChosen = true;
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
