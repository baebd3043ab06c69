package dev.store.server.kernel.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Lets one request at a time build a cached response, while the others that need it wait. A short response can take long to build, and
 * all its clients ask for it right after a change. Thread-safe.
 *
 * @param <K> identifies the response
 */
public final class SingleFlight<K> {

    /** Each completes with the version that its build was for, whether or not the build has succeeded. */
    private final Map<K, CompletableFuture<Long>> running = new ConcurrentHashMap<>();

    /**
     * Runs a build, unless one is running for the key.
     *
     * @param afterOther runs instead, on the request's event loop, when the other build has ended; it gets that build's version
     */
    public <T> CompletableFuture<T> run(
            ServiceRequestContext request,
            K key,
            long version,
            Supplier<CompletableFuture<T>> build,
            LongFunction<CompletableFuture<T>> afterOther) {
        CompletableFuture<Long> own = new CompletableFuture<>();
        CompletableFuture<Long> other = running.putIfAbsent(key, own);
        if (other != null) {
            // The other build may be waiting for this request's permit.
            return LargeHttpResponses.hasPermit(request)
                    ? build.get()
                    : other.thenComposeAsync(afterOther::apply, request.eventLoop());
        }
        return CompletableFuture.completedFuture(build)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> {
                    running.remove(key);
                    own.complete(version);
                });
    }
}
