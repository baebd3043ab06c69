package dev.store.kubernetes;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Repeats a request to one side on its own thread, so that a request that hangs counts as a failure too. */
final class ReachabilityProbe implements AutoCloseable {
    private static final String NO_RESPONSE = "no response";

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final String side;
    private final Duration limit;
    private volatile long reachedAtNanos = System.nanoTime();
    private volatile String failure = NO_RESPONSE;

    ReachabilityProbe(String side, Runnable request, SyncOptions options) {
        this.side = side;
        this.limit = options.resignAfter();
        var _ = thread.scheduleWithFixedDelay(
                () -> send(request), 0, options.probeInterval().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void send(Runnable request) {
        try {
            request.run();
            reachedAtNanos = System.nanoTime();
            failure = NO_RESPONSE;
        } catch (RuntimeException e) {
            failure = String.valueOf(Throwables.getRootCause(e));
        }
    }

    /** Describes the failure if no request has succeeded within {@code --resign-after}. */
    Optional<String> outage() {
        return System.nanoTime() - reachedAtNanos > limit.toNanos()
                ? Optional.of("cannot reach " + side + ": " + failure)
                : Optional.empty();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
