package dev.store.bench.xds;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/** Tracks the delivery of one change of a service to its subscribers. */
final class ChangeTracker {
    private final String service;
    private final Histogram times;
    private final long start = System.nanoTime();
    private final AtomicInteger missing;
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();

    /**
     * Starts timing a change.
     *
     * @param subscribers the number of subscribers that must receive it
     * @param times the histogram that collects the delays, in nanoseconds
     */
    ChangeTracker(String service, int subscribers, Histogram times) {
        this.service = service;
        this.times = times;
        this.missing = new AtomicInteger(subscribers);
    }

    /** Records a response to a proxy, and returns whether the proxy subscribes to the changed service. */
    boolean received(Proxy proxy) {
        if (!proxy.subscribesTo(service)) {
            return false;
        }
        times.recordValue(System.nanoTime() - start);
        if (missing.decrementAndGet() == 0) {
            delivered.complete(null);
        }
        return true;
    }

    /** Returns a future that completes when all subscribers have received the change. */
    CompletableFuture<Void> delivered() {
        return delivered;
    }
}
