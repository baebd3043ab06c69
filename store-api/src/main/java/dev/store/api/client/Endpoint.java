package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Connection.Move;
import dev.store.api.client.ReadinessProbe.Health;
import dev.store.api.error.ErrorCode;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An address, its current {@link Connection} and its recent failures. Thread-safe.
 *
 * <p>The address may be a member's or a balancer's, or a name with several addresses, so a new connection may lead to another member.
 * A connection that is silent is retired at once. One that still responds is retired only when its successor has proved to work.
 */
final class Endpoint {
    private static final long FIRST_PENALTY_NANOS = 100_000_000L;
    private static final long LONGEST_PENALTY_NANOS = 5_000_000_000L;
    private static final long CONNECTING_NANOS = 4_000_000_000L;
    private static final long SUCCESSOR_TIMEOUT_NANOS = 10_000_000_000L;
    private static final Backoff SUCCESSOR_BACKOFF = new Backoff(250_000_000L, 8_000_000_000L);

    private final String address;
    private final ChannelFactory channelFactory;
    private final Outage<Endpoint> outage;
    private final IntSupplier listSize;
    private final Dialer dialer;
    private final long rank = ThreadLocalRandom.current().nextLong();

    /** Changes only under this object's lock. */
    private volatile @Nullable Connection connection;

    /** The connections that may still be open, including the retired ones and the successor. */
    @GuardedBy("this")
    private final List<Connection> opened = new ArrayList<>();

    @GuardedBy("this")
    private boolean testsSuccessor;

    @GuardedBy("this")
    private int failedSuccessors;

    @GuardedBy("this")
    private long nextSuccessorNanos = System.nanoTime();

    private volatile int failures;
    private volatile long avoidUntilNanos = System.nanoTime();
    private volatile boolean failedSinceChosen;

    @GuardedBy("this")
    private boolean closed;

    /** Creates an endpoint that stands for one member, and is not among those that the client chooses from. */
    Endpoint(String address, ChannelFactory channelFactory) {
        this(address, channelFactory, new Outage<>(), () -> Endpoints.PATHS);
    }

    Endpoint(String address, ChannelFactory channelFactory, Outage<Endpoint> outage, IntSupplier listSize) {
        channelFactory.requireUsable(address);
        this.address = address;
        this.channelFactory = channelFactory;
        this.outage = outage;
        this.listSize = listSize;
        this.dialer = new Dialer(address, InetAddress::getAllByName, channelFactory.hangs(), this::seeksOtherMembers);
    }

    String address() {
        return address;
    }

    /** The random number by which this client orders the members. */
    long rank() {
        return rank;
    }

    Hangs hangs() {
        return channelFactory.hangs();
    }

    /** Whether the client has a connection to this member, or is trying to get one. */
    boolean isInUse() {
        Connection open = connection;
        return open != null && (open.hasStreams() || open.getState(false) != ConnectivityState.IDLE);
    }

    /** Whether the connection is established, including its TLS handshake. */
    boolean isConnected() {
        Connection open = connection;
        return open != null && open.isConnected();
    }

    /** Moves the streams away. The connection closes when its other calls have completed, and a new call opens another. */
    void leave() {
        Connection open = connection;
        if (open != null) {
            open.moveStreams(Move.REBALANCED);
            open.enterIdle();
        }
    }

    /** The token that a new call would present; null without one, or while a login is in flight. */
    @Nullable
    String token() {
        return channelFactory.token();
    }

    /** The connection for new calls, created on first use. */
    Connection channel() {
        Connection open = connection;
        return open != null ? open : openIfAbsent();
    }

    private synchronized Connection openIfAbsent() {
        Connection open = connection;
        if (open == null) {
            open = open();
            connection = open;
        }
        return open;
    }

    @GuardedBy("this")
    private Connection open() {
        Connection open = channelFactory.connect(this, dialer);
        opened.removeIf(Connection::isTerminated);
        opened.add(open);
        if (closed) {
            open.shutdownNow();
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

    /** Whether the client waits for this endpoint after an {@link Outage}. */
    boolean isAwaited() {
        return outage.remainingNanos(this, Outage.LONGEST_WAIT_NANOS, System.nanoTime()) > 0;
    }

    /** Whether the client's list is too short to fail over, so that further connections to this address must find other members. */
    private boolean seeksOtherMembers() {
        return listSize.getAsInt() < Endpoints.PATHS && !isAwaited();
    }

    void succeeded() {
        channelFactory.coldStart().end();
        hangs().succeeded();
        outage.succeeded();
        if (failures != 0) {
            failures = 0;
        }
    }

    /** Records a failed attempt on the channel {@code used}. */
    void failed(ErrorCode code, ManagedChannel used) {
        switch (code) {
            case UNREACHABLE -> {
                // The other calls on a discarded channel say nothing about the connection that replaces it.
                unreachable(used);
            }
            case CONNECTION_LOST -> penalize(code);
            // An overloaded member is avoided too, because others may have capacity.
            case NO_LEADER, NOT_READY, REVISION_NOT_REACHED, DEADLINE_EXCEEDED, OVERLOADED -> {
                boolean repeated = failures > 0;
                penalize(code);
                Connection open = connection;
                if (open != null && open == used) {
                    if (code == ErrorCode.DEADLINE_EXCEEDED) {
                        open.watchdog().suspect();
                    }
                    if (repeated) {
                        seekOtherMember(open);
                    }
                }
            }
            default -> {
                // The error is about the request, not about the member.
            }
        }
    }

    private synchronized void unreachable(ManagedChannel used) {
        if (discard(used)) {
            penalize(ErrorCode.UNREACHABLE);
        }
    }

    /** Records an attempt that timed out before the channel {@code used} had a connection. */
    void timedOutConnecting(Connection used) {
        // On a slow machine, restarting a recent attempt to connect would waste its work.
        boolean recent =
                used.ageNanos() < CONNECTING_NANOS || channelFactory.coldStart().isActive();
        if (!recent || used.getState(false) != ConnectivityState.CONNECTING) {
            var _ = discard(used);
        }
        penalize(ErrorCode.DEADLINE_EXCEEDED);
    }

    /** Records that a call has waited for a connection for the time of an attempt, and waits on. */
    void connectsSlowly() {
        outage.failed(this, ErrorCode.DEADLINE_EXCEEDED);
    }

    /**
     * A failed channel reconnects in the background, even if the client no longer needs the member, and fails calls for up to two
     * minutes between its attempts. A new channel connects when a call needs it.
     */
    private boolean discard(ManagedChannel used) {
        boolean current = swap(used, null);
        if (current) {
            used.shutdown();
        }
        return current;
    }

    private synchronized boolean swap(ManagedChannel old, @Nullable Connection successor) {
        boolean current = connection == old && !closed;
        if (current) {
            connection = successor;
        }
        return current;
    }

    /** Retires a connection on which nothing arrives. */
    void silent(Connection hung) {
        if (swap(hung, null)) {
            hangs().retired();
            penalize(ErrorCode.DEADLINE_EXCEEDED);
            hung.retire(Move.UNRESPONSIVE);
        }
    }

    /** Records the result of a watchdog's health check. */
    void probed(Connection checked, Health health) {
        if (checked.isRetired() && health != Health.NO_RESPONSE) {
            hangs().respondedLate();
        } else if (health == Health.NOT_READY && seeksOtherMembers()) {
            penalize(ErrorCode.NOT_READY);
            seekOtherMember(checked);
        }
    }

    private void seekOtherMember(Connection failing) {
        if (seeksOtherMembers() && failing.isConnected()) {
            // The caller may hold locks, and its gRPC context may be cancelled.
            channelFactory.timer().after(0, () -> testSuccessor(failing, Move.UNRESPONSIVE));
        }
    }

    /** Replaces the connection if the TLS files have changed. It stays in use while the members refuse the new files. */
    void renewIfOutdated() {
        Connection open = connection;
        if (open != null && channelFactory.isOutdated(open)) {
            if (open.getState(false) != ConnectivityState.IDLE || open.hasStreams()) {
                testSuccessor(open, Move.RENEWED);
            } else if (swap(open, null)) {
                open.retire(Move.RENEWED);
            }
        }
    }

    /** Handles a refused credential. Returns whether a new connection will use other TLS files. */
    boolean retireIfOutdated(Connection refused) {
        boolean outdated = channelFactory.isOutdated(refused);
        if (outdated && swap(refused, null)) {
            refused.retire(Move.RENEWED);
        }
        return outdated;
    }

    private void testSuccessor(Connection old, Move why) {
        Connection successor;
        synchronized (this) {
            if (connection != old || closed || testsSuccessor || System.nanoTime() - nextSuccessorNanos < 0) {
                return;
            }
            testsSuccessor = true;
            successor = open();
        }
        var _ = ReadinessProbe.ask(successor, SUCCESSOR_TIMEOUT_NANOS).thenAccept(health -> {
            boolean better = why == Move.RENEWED
                    ? health == Health.READY || health == Health.UNKNOWN
                    : health == Health.READY && failures > 0;
            if (better && swap(old, successor)) {
                old.retire(why);
            } else {
                successor.shutdownNow();
            }
            tested(better && why == Move.RENEWED);
        });
    }

    /** Every member may refuse this client while it passes the health check, so a move to another one counts as a failure too. */
    private synchronized void tested(boolean renewed) {
        long now = System.nanoTime();
        boolean longAgo = now - nextSuccessorNanos > SUCCESSOR_TIMEOUT_NANOS + SUCCESSOR_BACKOFF.longestNanos();
        failedSuccessors = renewed || longAgo ? 0 : failedSuccessors + 1;
        nextSuccessorNanos = now + SUCCESSOR_BACKOFF.pauseNanos(failedSuccessors);
        testsSuccessor = false;
    }

    /** Whether the member may be unreachable only because this process is still starting up. */
    boolean needsMoreTime() {
        Connection open = connection;
        return open != null
                && channelFactory.coldStart().isActive()
                && open.getState(false) == ConnectivityState.CONNECTING;
    }

    /** Explains why members may refuse new connections, as a suffix for an error message; empty if the client knows no reason. */
    String certificateHint() {
        return channelFactory.certificateHint();
    }

    private synchronized void penalize(ErrorCode code) {
        outage.failed(this, code);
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

    void close() {
        List<Connection> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(opened);
        }
        open.forEach(Connection::shutdownNow);
    }
}
