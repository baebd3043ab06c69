package dev.store.server.consul.catalog;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.linecorp.armeria.common.HttpData;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ServiceReads;
import dev.store.server.kernel.http.LargeHttpResponses;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An LRU cache of serialized instance lists. A list is valid until its service changes, and serializing it costs more
 * than the rest of the request.
 */
final class InstanceListCache {
    private static final long MAX_TOTAL_BYTES = 4 << 20;

    /** The memory overhead of a cache entry. */
    private static final int OVERHEAD_BYTES = 1 << 10;

    /** The parameters that select instances or change their format. */
    private static final List<String> UNCACHEABLE_PARAMETERS = List.of("tag", "filter", "node-meta", "near", "pretty");

    private final Cache<CacheKey, CachedList> lists = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_TOTAL_BYTES)
            .weigher((CacheKey _, CachedList list) -> list.size())
            .build();

    /**
     * The cache key.
     *
     * @param route the route, because each route has its own format
     */
    record CacheKey(
            String route, String datacenter, String namespace, String service, boolean passing, boolean inventory) {}

    private record CachedList(long change, HttpData json) {
        int size() {
            return json.length() + OVERHEAD_BYTES;
        }
    }

    /** Whether the response is the same for every caller, and can therefore be cached. */
    static boolean isCacheable(ConsulRequest request, String service) {
        return UNCACHEABLE_PARAMETERS.stream().noneMatch(request.params()::has)
                && ServiceReads.isSingle(request, service);
    }

    /** Wraps a query so that it returns the cached list if the service has not changed. */
    BlockingQueries.Query cached(ConsulRequest request, CacheKey cacheKey, BlockingQueries.Query query) {
        return (read, known) -> {
            CachedList written = lists.getIfPresent(cacheKey);
            if (written == null || !isCacheable(request, cacheKey.service)) {
                return query.execute(read, known);
            }
            // This call is made on behalf of the caller, because the caller may have lost its read permission.
            return ServiceReads.lastChange(request, read, cacheKey.service).thenCompose(now -> {
                if (now.index() != written.change || !isCacheable(request, cacheKey.service)) {
                    return query.execute(read, known);
                }
                LargeHttpResponses.need(request.context(), written.json.length());
                return ConsulResponse.serializedJson(written.json)
                        .withIndex(now.index(known))
                        .completed();
            });
        };
    }

    /** Serializes a response now, and caches it unless it is too large or the service has no instances. */
    CompletableFuture<ConsulResponse> serializeAndCache(
            ConsulRequest request, CacheKey cacheKey, ServiceReads.Result found, ConsulResponse response) {
        return response.serialized(request.context(), false).thenApply(written -> {
            if (!found.instances().isEmpty() && written.body().rest() == null) {
                lists.put(cacheKey, new CachedList(found.index(), written.body().head()));
            }
            return written;
        });
    }
}
