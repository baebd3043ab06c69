package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a {@link Connection} has become silent: its member hangs, or the network drops its packets. Thread-safe.
 *
 * <p>A call may also be merely slow. So when a call has waited for half of its attempt's time, and nothing has arrived on the
 * connection, the watchdog sends a health check. The connection is silent if nothing arrives during the other half either. One timer
 * serves all calls, so that a fast call costs no more than an entry in a set.
 */
final class Watchdog {
    /** The shortest time for the response to a health check. */
    private static final long MIN_GRACE_NANOS = 500_000_000L;

    /** Far longer than the grace, so that the client learns if it has retired a connection that was only slow. */
    private static final long PROBE_NANOS = 10_000_000_000L;

    private static final long STREAM_PATIENCE_NANOS = 1_000_000_000L;
    private static final long STREAM_CONNECT_NANOS = 5_000_000_000L;

    private final Endpoint endpoint;
    private final Connection connection;
    private final Timer timer;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile long heardNanos = System.nanoTime();
    private volatile long suspectedNanos = heardNanos - MIN_GRACE_NANOS;

    /** The next check, which is due no later than any wait; null if there is none. Changes only under this object's lock. */
    private volatile @Nullable Check next;

    private record Check(long dueNanos, Timer.Task task) {}

    /** A call that waits for a response. */
    final class Wait {
        private final long sinceNanos = System.nanoTime();
        private final long patienceNanos;
        private final @Nullable ClientCall<?, ?> repeatable;

        /** Fails a stream that has no connection; null for a call, which has a deadline. */
        private final @Nullable Runnable giveUp;

        private Wait(long patienceNanos, @Nullable ClientCall<?, ?> repeatable, @Nullable Runnable giveUp) {
            this.patienceNanos = patienceNanos;
            this.repeatable = repeatable;
            this.giveUp = giveUp;
        }

        void end() {
            waits.remove(this);
        }
    }

    Watchdog(Endpoint endpoint, Connection connection, Timer timer) {
        this.endpoint = endpoint;
        this.connection = connection;
        this.timer = timer;
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    /** The time since anything arrived on the connection. */
    long silentNanos() {
        return System.nanoTime() - heardNanos;
    }

    /**
     * Watches the connection until the wait is ended.
     *
     * @param attemptNanos after how much silence the connection is retired
     * @param repeatable the call to fail then, so that it is sent again; null for a call that must run on
     */
    Wait watch(long attemptNanos, @Nullable ClientCall<?, ?> repeatable) {
        return start(new Wait(Math.max(MIN_GRACE_NANOS, attemptNanos / 2), repeatable, null));
    }

    /**
     * Watches the connection for a stream or a long poll that has just started, until anything arrives.
     *
     * @param giveUp runs if the channel cannot connect
     */
    Wait watchStart(Runnable giveUp) {
        return start(new Wait(STREAM_PATIENCE_NANOS, null, giveUp));
    }

    private Wait start(Wait wait) {
        waits.add(wait);
        checkBy(wait.sinceNanos + wait.patienceNanos);
        if (connection.isRetiredAs(Connection.Move.UNRESPONSIVE)) {
            abandonCalls();
        }
        return wait;
    }

    private void checkBy(long dueNanos) {
        Check scheduled = next;
        if (scheduled == null || dueNanos - scheduled.dueNanos < 0) {
            synchronized (this) {
                schedule(dueNanos);
            }
        }
    }

    @GuardedBy("this")
    private void schedule(long dueNanos) {
        Check scheduled = next;
        if (timer.isClosed() || (scheduled != null && scheduled.dueNanos - dueNanos <= 0)) {
            return;
        }
        if (scheduled != null) {
            scheduled.task.cancel();
        }
        next = new Check(dueNanos, timer.after(dueNanos - System.nanoTime(), this::check));
    }

    private void check() {
        synchronized (this) {
            next = null;
        }
        long now = System.nanoTime();
        long graceNanos = Long.MAX_VALUE;
        long leftNanos = Long.MAX_VALUE;
        for (Wait wait : waits) {
            if (isOver(wait, now)) {
                wait.end();
                continue;
            }
            long left = wait.patienceNanos - Math.min(now - wait.sinceNanos, now - heardNanos);
            if (left <= 0) {
                graceNanos = Math.min(graceNanos, wait.patienceNanos);
            }
            leftNanos = Math.min(leftNanos, left <= 0 ? wait.patienceNanos : left);
        }
        if (graceNanos != Long.MAX_VALUE) {
            suspect(graceNanos);
        }
        if (leftNanos != Long.MAX_VALUE) {
            checkBy(now + leftNanos);
        }
    }

    private boolean isOver(Wait wait, long now) {
        long waited = now - wait.sinceNanos;
        if (wait.giveUp == null) {
            if (waited < 2 * wait.patienceNanos || connection.isConnected()) {
                return false;
            }
            ClientCall<?, ?> call = wait.repeatable;
            if (call != null && call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null) {
                // The call is left on a connection that is closing, and that takes no health check.
                abandon(wait);
                return true;
            }
            endpoint.connectsSlowly();
            return false;
        }
        if (waited >= STREAM_CONNECT_NANOS && !connection.isConnected()) {
            wait.giveUp.run();
            return true;
        }
        return heardNanos - wait.sinceNanos > 0;
    }

    /** Checks the connection, because a response is overdue. */
    void suspect() {
        long now = System.nanoTime();
        // Calls that time out together share a check.
        if (now - suspectedNanos > MIN_GRACE_NANOS / 2) {
            suspectedNanos = now;
            timer.after(0, () -> suspect(MIN_GRACE_NANOS));
        }
    }

    /** Runs on the timer's thread, outside the gRPC context of any caller. */
    private void suspect(long graceNanos) {
        if (!connection.isConnected()) {
            return; // The balancer of the channel dials again.
        }
        long since = System.nanoTime();
        if (probing.compareAndSet(false, true)) {
            var _ = ReadinessProbe.check(connection, PROBE_NANOS).thenAccept(health -> {
                probing.set(false);
                endpoint.probed(connection, health);
            });
        }
        timer.after(endpoint.hangs().graceNanos(graceNanos), () -> {
            if (heardNanos - since < 0 && connection.isConnected()) {
                endpoint.silent(connection);
            }
        });
    }

    /** Fails the calls that are safe to repeat. */
    void abandonCalls() {
        waits.forEach(this::abandon);
    }

    private void abandon(Wait wait) {
        if (wait.repeatable != null) {
            long millis = (System.nanoTime() - wait.sinceNanos) / 1_000_000;
            String text = endpoint.address() + " did not respond within " + millis / 1000.0 + " s";
            wait.repeatable.cancel(text, new StoreException(ErrorCode.DEADLINE_EXCEEDED, text));
        }
    }
}
