package dev.store.server.kernel.peer;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resets the reconnect backoff of a peer channel when there is a call for it. gRPC's backoff grows to two minutes, and
 * a member that came back after a long outage could not be polled, or receive forwarded requests as the leader, for
 * that long.
 *
 * <p>It also aborts a connection attempt that hangs. gRPC waits without a limit for a peer that accepts a connection
 * and never responds, and does not resolve its name again meanwhile.
 */
final class ReconnectPolicy {
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ManagedChannel channel;
    private final LongSupplier nanoTime;
    private final AtomicLong lastAt;
    /** Since when calls have found the channel without a connection; null while it has one. */
    private volatile @Nullable Long unconnectedSince;

    ReconnectPolicy(ManagedChannel channel, LongSupplier nanoTime) {
        this.channel = channel;
        this.nanoTime = nanoTime;
        this.lastAt = new AtomicLong(nanoTime.getAsLong());
    }

    /** Call this before each call. */
    void beforeCall() {
        ConnectivityState state = channel.getState(false);
        Long since = unconnectedSince;
        if (state != ConnectivityState.TRANSIENT_FAILURE && state != ConnectivityState.CONNECTING) {
            if (since != null) {
                unconnectedSince = null;
            }
            return;
        }
        long last = lastAt.get();
        long now = nanoTime.getAsLong();
        if (since == null) {
            unconnectedSince = now;
        }
        if (now - last < PAUSE_NANOS || !lastAt.compareAndSet(last, now)) {
            return;
        }
        if (since != null && now - since >= CONNECT_TIMEOUT_NANOS) {
            unconnectedSince = now;
            // Drops the attempt and the resolved addresses; the next call starts afresh.
            channel.enterIdle();
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }
}
