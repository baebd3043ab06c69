package dev.store.server.consul.catalog;

import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.consul.request.ServiceReads;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.kernel.http.EncodedBody;
import dev.store.server.kernel.http.ResponseCache;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Caches encoded lists until their services change, because building one costs more than the rest of the request. */
final class ListCache {
    private final ResponseCache<Key> lists = new ResponseCache<>();

    /** @param context what the list depends on, besides the request's path, parameters and services */
    private record Key(
            String path,
            String namespace,
            String datacenter,
            boolean passing,
            boolean inventory,
            List<String> tags,
            List<String> nodeMeta,
            Object context) {}

    /** Wraps a query for the instances of one service. */
    BlockingQueries.Query ofService(ConsulRequest request, String service, BlockingQueries.Query query) {
        // Which spellings of a name a list has depends on the caller's permissions.
        return cached(
                request,
                () -> ServiceDefinitionTranslator.isName(service) && ServiceReads.isSingle(request, service)
                        ? ""
                        : null,
                read -> ServiceReads.lastChange(request, read, service),
                query);
    }

    /**
     * Wraps a query for a whole namespace.
     *
     * @param withOwnNode whether the list has the caller's host
     */
    BlockingQueries.Query ofCatalog(
            ConsulRequest request, Aspect aspect, boolean withOwnNode, BlockingQueries.Query query) {
        return cached(
                request,
                () -> List.of(request.backend().replicaInfo().members(), withOwnNode ? request.callerAddress() : ""),
                read -> ServiceReads.lastChange(request, read, aspect),
                query);
    }

    /**
     * @param context returns null if the list cannot be shared
     * @param lastChange it also checks the caller's permission
     */
    private BlockingQueries.Query cached(
            ConsulRequest request,
            Supplier<@Nullable Object> context,
            Function<ReadOptions, CompletableFuture<ServiceReads.Result>> lastChange,
            BlockingQueries.Query query) {
        ConsulQueryParams params = request.params();
        if (params.has("filter") || params.has("near") || params.has("pretty") || context.get() == null) {
            return query;
        }
        return (read, known) -> lastChange.apply(read).thenCompose(now -> {
            Object shared = context.get();
            Key key = shared == null ? null : key(request, shared);
            EncodedBody cached = key == null ? null : lists.find(key, now.index());
            if (cached != null) {
                return ConsulResponse.serializedJson(cached.plain(request.context()))
                        .withIndex(now.index(known))
                        .completed();
            }
            // This member is fresh enough now.
            return query.execute(LocalLockState.LOCAL, known)
                    .thenCompose(response -> key == null || !key.context.equals(context.get())
                            ? response.completed()
                            : response.withIndex(now.index(known)).cached(request.context(), lists, key, now.index()));
        });
    }

    private static Key key(ConsulRequest request, Object context) {
        ConsulQueryParams params = request.params();
        return new Key(
                request.context().path() + " " + request.pathSuffix(),
                request.namespace(),
                request.namedDatacenter(),
                request.context().path().startsWith("/v1/health/") && params.isTrue("passing"),
                request.takesInventory(),
                params.values("tag"),
                params.values("node-meta"),
                context);
    }
}
