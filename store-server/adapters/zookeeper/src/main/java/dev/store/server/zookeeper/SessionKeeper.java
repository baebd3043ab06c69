package dev.store.server.zookeeper;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews the lease of a session while its client is active, and decides whether the connection may send. Only the
 * connection's event loop uses it.
 *
 * <p>A client believes in its session, and so in its locks, until it has received nothing for two thirds of the timeout T. A
 * member that is cut off from the leader must not prolong that belief by responding to pings. A keepalive that was sent at s
 * and acknowledged keeps the lease until at least s + T + slack. So whatever is sent until s + T/3 + slack is safe, and later
 * output waits for the next acknowledgement. Idle clients ping every T/3, and the slack covers the round trip to the leader.
 *
 * <p>Every request is followed by a keepalive, at once or within a second. A silent client gets none, so its session expires.
 */
final class SessionKeeper {
    /** How much longer than the session timeout the lease lasts. ZooKeeper rounds up by as much as 2 s. */
    static final int SLACK_MS = 1_000;

    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(SLACK_MS);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final KeepAlive keepAlive;
    private final Listener listener;
    private final long thirdNanos;

    /** When the last acknowledged keepalive was sent. */
    private long confirmedNanos;

    /** Whether the client was active since the last keepalive was sent. */
    private boolean active;

    /** Whether a keepalive is scheduled or in flight. */
    private boolean renewing;

    private boolean stopped;

    /** Runs when the current renewal has failed for so long that the client should try another member. */
    private @Nullable Future<?> deadline;

    /** Receives the outcome of renewals. */
    interface Listener {
        void renewed();

        /** The session has expired, or this member cannot renew it. */
        void lost(String reason);
    }

    /** The keepalive of the session's lease. */
    interface KeepAlive {
        /**
         * Renews the lease, and completes with whether it exists.
         *
         * @param mayLinger whether it may wait briefly, to share a call to the leader with other sessions
         */
        CompletableFuture<Boolean> send(boolean mayLinger);
    }

    SessionKeeper(EventLoop loop, LongSupplier nanoClock, int timeoutMs, KeepAlive keepAlive, Listener listener) {
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.keepAlive = keepAlive;
        this.listener = listener;
        this.thirdNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 3;
        this.confirmedNanos = nanoClock.getAsLong() - thirdNanos - SLACK_NANOS;
    }

    /** Records that the lease was granted by a command that was proposed at this time. */
    void granted(long proposedNanos) {
        confirmedNanos = proposedNanos;
    }

    boolean maySend() {
        return nanoClock.getAsLong() - confirmedNanos < thirdNanos + SLACK_NANOS;
    }

    /** Records that a request has arrived or is being served. */
    void touch() {
        active = true;
        if (!renewing && !stopped) {
            renewing = true;
            renewAfter(confirmedNanos + Math.min(SLACK_NANOS, thirdNanos / 2) - nanoClock.getAsLong());
        }
    }

    void stop() {
        stopped = true;
        cancelDeadline();
    }

    private void renewAfter(long nanos) {
        if (nanos <= 0) {
            renew();
        } else {
            var _ = loop.schedule(this::renew, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void renew() {
        if (stopped) {
            return;
        }
        if (deadline == null) {
            deadline = loop.schedule(
                    () -> listener.lost("the leader has not confirmed the session"), thirdNanos, TimeUnit.NANOSECONDS);
        }
        active = false;
        long sentNanos = nanoClock.getAsLong();
        // Lingering must neither delay a response nor use much of the time until the deadline.
        boolean mayLinger = sentNanos - confirmedNanos < thirdNanos + SLACK_NANOS / 2 && thirdNanos >= SLACK_NANOS;
        var _ = keepAlive.send(mayLinger).whenCompleteAsync((exists, failure) -> done(sentNanos, exists), loop);
    }

    /** @param exists null if the keepalive failed */
    private void done(long sentNanos, @Nullable Boolean exists) {
        if (stopped) {
            return;
        }
        if (exists == null) {
            renewAfter(RETRY_NANOS);
        } else if (!exists) {
            listener.lost("the session has expired");
        } else {
            cancelDeadline();
            confirmedNanos = sentNanos;
            renewing = false;
            if (active) {
                touch();
            }
            listener.renewed();
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }
}
