package dev.store.api.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The on-disk caches of a client or a balancer that may still write. Closing waits for them, with one timeout for all. Thread-safe. */
@Internal
public final class OpenCaches {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @GuardedBy("this")
    private final Set<Cache> open = new HashSet<>();

    @GuardedBy("this")
    private boolean closed;

    /**
     * The writer of one cache.
     *
     * @param flush makes the writer finish its pending writes on another thread; may run more than once
     * @param finished completed by the writer after that, or here after the timeout; the writer then starts no write
     */
    public record Cache(Runnable flush, CompletableFuture<Void> finished) {
        /** Flushes this cache, and waits for it. */
        public void close() {
            closeAll(List.of(this));
        }
    }

    /** Tracks a cache until it has finished. A cache that is added after {@link #close} does not write. */
    public void add(Cache cache) {
        boolean late;
        synchronized (this) {
            late = closed;
            open.add(cache);
        }
        var _ = cache.finished().thenRun(() -> remove(cache));
        if (late) {
            cache.finished().complete(null);
        }
    }

    private synchronized void remove(Cache cache) {
        open.remove(cache);
    }

    /** Flushes all caches, and waits for them. */
    public void close() {
        List<Cache> caches;
        synchronized (this) {
            closed = true;
            caches = List.copyOf(open);
        }
        closeAll(caches);
    }

    private static void closeAll(List<Cache> caches) {
        CountDownLatch pending = new CountDownLatch(caches.size());
        for (Cache cache : caches) {
            cache.flush().run();
            var _ = cache.finished().thenRun(pending::countDown);
        }
        if (!awaitUninterruptibly(pending)) {
            caches.forEach(cache -> cache.finished().complete(null));
            System.getLogger(OpenCaches.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "the cache was not written within " + TIMEOUT.toSeconds()
                                    + " s of close(), so it may be outdated; check for a hung disk or a blocked listener");
        }
    }

    /** An application often closes its client because it was interrupted, and still needs the cache for its next start. */
    private static boolean awaitUninterruptibly(CountDownLatch latch) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return latch.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
