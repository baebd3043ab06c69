package dev.store.server.kernel.concurrent;

import dev.store.raft.NamedThreads;
import dev.store.server.kernel.collections.BoundedMap;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host names of service instances asynchronously.
 *
 * <p>An unresponsive DNS server blocks a thread for many seconds, so names that resolved last time, new names and
 * failing names use separate thread pools. Each name has at most one lookup in flight, and the last resolved address is
 * kept for a while as a fallback.
 */
public final class HostResolver implements AutoCloseable {
    /** Resolves a name, and may block. */
    public interface Resolver {
        InetAddress[] all(String name) throws UnknownHostException;
    }

    private static final int THREADS = 2;
    private static final int QUEUE = 1_000;
    private static final int MAX_CACHED = 10_000;
    private static final long CACHE_TTL_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * The cached result for a name.
     *
     * @param address the last resolved address; null if there is none, or if it is too old
     * @param failing whether the last lookup failed
     */
    private record CachedResult(@Nullable InetAddress address, long atNanos, boolean failing) {}

    private final Resolver resolver;
    private final LongSupplier nanoClock;
    private final ThreadPoolExecutor toFound = threads("store-resolve");
    private final ThreadPoolExecutor toNew = threads("store-resolve-new");
    private final ThreadPoolExecutor toFailing = threads("store-resolve-failing");
    private final Map<String, CompletableFuture<InetAddress>> inFlight = new HashMap<>();
    private final Map<String, CachedResult> known = BoundedMap.fifo(MAX_CACHED);

    public HostResolver(Resolver resolver, LongSupplier nanoClock) {
        this.resolver = resolver;
        this.nanoClock = nanoClock;
    }

    private static ThreadPoolExecutor threads(String name) {
        ThreadPoolExecutor made = new ThreadPoolExecutor(
                THREADS, THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(QUEUE), new NamedThreads(name));
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    /**
     * Resolves a name to its first address. Fails if the name has none, and stays pending while there is no result.
     *
     * @param timeoutMs how long to wait for the lookup before using the previous result
     */
    public CompletableFuture<InetAddress> find(String name, long timeoutMs) {
        CachedResult last;
        CompletableFuture<InetAddress> lookup;
        synchronized (this) {
            last = known.get(name);
            lookup = inFlight.get(name);
            if (lookup == null) {
                lookup = new CompletableFuture<>();
                inFlight.put(name, lookup);
                begin(name, lookup, last == null ? toNew : last.failing ? toFailing : toFound);
            }
        }
        InetAddress before = last == null || isOld(last) ? null : last.address;
        if (before != null) {
            return lookup.copy()
                    .completeOnTimeout(before, timeoutMs, TimeUnit.MILLISECONDS)
                    .exceptionally(e -> before);
        }
        return last != null && last.failing
                ? lookup.copy().orTimeout(timeoutMs, TimeUnit.MILLISECONDS).exceptionallyCompose(e -> notFound(name))
                : lookup.copy();
    }

    private boolean isOld(CachedResult last) {
        return nanoClock.getAsLong() - last.atNanos > CACHE_TTL_NANOS;
    }

    private static CompletableFuture<InetAddress> notFound(String name) {
        return CompletableFuture.failedFuture(new UnknownHostException("name not resolved: " + name));
    }

    private void begin(String name, CompletableFuture<InetAddress> lookup, ThreadPoolExecutor threads) {
        try {
            threads.execute(() -> lookUp(name, lookup));
        } catch (RejectedExecutionException e) {
            inFlight.remove(name);
            lookup.completeExceptionally(e);
        }
    }

    private void lookUp(String name, CompletableFuture<InetAddress> lookup) {
        @Nullable InetAddress address = null;
        try {
            address = resolver.all(name)[0];
        } catch (UnknownHostException e) {
            // Reported below, after the cache has been updated.
        }
        synchronized (this) {
            inFlight.remove(name);
            CachedResult before = known.remove(name);
            if (address != null) {
                known.put(name, new CachedResult(address, nanoClock.getAsLong(), false));
            } else if (before == null || isOld(before)) {
                known.put(name, new CachedResult(null, nanoClock.getAsLong(), true));
            } else {
                known.put(name, new CachedResult(before.address, before.atNanos, true));
            }
        }
        if (address == null) {
            lookup.completeExceptionally(new UnknownHostException("name not resolved: " + name));
        } else {
            lookup.complete(address);
        }
    }

    @Override
    public void close() {
        toFound.shutdownNow();
        toNew.shutdownNow();
        toFailing.shutdownNow();
    }
}
