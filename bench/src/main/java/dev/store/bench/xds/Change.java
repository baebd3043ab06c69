package dev.store.bench.xds;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/** Tracks the delivery of one change of a service to its subscribers. */
final class Change {
    private final String service;
    private final Histogram times;
    private final long start = System.nanoTime();
    private final AtomicInteger missing;
    private final CompletableFuture<Void> known = new CompletableFuture<>();

    /**
     * Starts timing a change.
     *
     * @param followers the number of subscribers that must receive it
     * @param times the histogram that collects the delays, in nanoseconds
     */
    Change(String service, int followers, Histogram times) {
        this.service = service;
        this.times = times;
        this.missing = new AtomicInteger(followers);
    }

    /** Records a response to a proxy, and returns whether the proxy subscribes to the changed service. */
    boolean told(Proxy proxy) {
        if (!proxy.follows(service)) {
            return false;
        }
        times.recordValue(System.nanoTime() - start);
        if (missing.decrementAndGet() == 0) {
            known.complete(null);
        }
        return true;
    }

    /** Returns a future that completes when all subscribers have received the change. */
    CompletableFuture<Void> known() {
        return known;
    }
}
