package dev.store.server.consul.catalog;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.filter.ConsulFilter;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ServiceReads;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.http.EncodedBody;
import dev.store.server.kernel.http.ResponseCache;
import dev.store.server.kernel.http.SingleFlight;
import dev.store.server.kernel.read.Reads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Caches encoded lists until their services change, because building one costs more than the rest of the request. */
final class ListCache {
    private final ResponseCache<Key> lists = new ResponseCache<>();
    private final SingleFlight<Key> builds = new SingleFlight<>();

    /** @param context what the list depends on, besides the request's path, parameters and services */
    private record Key(
            String path,
            String namespace,
            String datacenter,
            boolean passing,
            boolean inventory,
            List<String> tags,
            List<String> nodeMeta,
            String filter,
            String near,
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
     * Gets a list of the agent on the caller's host, which has no index. Call it inside {@link LargeHttpResponses#gather}.
     *
     * @param services those whose instances the list may show
     * @param outputs the {@linkplain RecentOutputs#version version} of the outputs that it shows; 0 if it shows none
     */
    CompletableFuture<ConsulResponse> ofAgent(
            ConsulRequest request,
            ConsulPermissions permissions,
            List<String> services,
            long outputs,
            Supplier<CompletableFuture<ConsulResponse>> build) {
        if (isPretty(request)) {
            return build.get();
        }
        ServiceDirectory directory = request.backend().services();
        long version = outputs
                + directory.revision(permissions.namespace(), Aspect.ofHost(request.callerAddress()))
                + ResolvedService.version(services.stream()
                        .flatMap(name -> Stream.ofNullable(directory.service(permissions.namespace(), name))));
        Key key = key(
                request,
                List.of(
                        request.callerAddress(),
                        services,
                        permissions.allows(AccessAction.ACCESS_ACTION_READ, Instances.NODES)));
        return shared(request, key, version, build, () -> true);
    }

    private static boolean isPretty(ConsulRequest request) {
        return request.params().has("pretty");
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
        if (isPretty(request) || context.get() == null) {
            return query;
        }
        return (read, known) -> lastChange.apply(read).thenCompose(now -> {
            // This member is fresh enough now.
            Supplier<CompletableFuture<ConsulResponse>> build = () -> query.execute(Reads.LOCAL, known);
            Object before = context.get();
            return before == null
                    ? build.get()
                    : shared(request, key(request, before), now.index(), build, () -> before.equals(context.get()))
                            .thenApply(response -> response.withIndex(now.index(known)));
        });
    }

    /**
     * Returns the cached list, or builds it. A list of a later version serves as well, if another request has just built it.
     *
     * @param mayShare asked after the build
     */
    private CompletableFuture<ConsulResponse> shared(
            ConsulRequest request,
            Key key,
            long version,
            Supplier<CompletableFuture<ConsulResponse>> build,
            BooleanSupplier mayShare) {
        ServiceRequestContext http = request.context();
        EncodedBody cached = lists.find(key, version);
        if (cached != null) {
            return ConsulResponse.encoded(http, cached).completed();
        }
        return builds.run(
                http,
                key,
                version,
                () -> build.get()
                        .thenCompose(response -> mayShare.getAsBoolean()
                                ? ConsulFilter.withinBudget(request, response)
                                        .thenCompose(filtered -> filtered.cached(http, lists, key, version))
                                : response.completed()),
                other -> shared(request, key, Math.max(version, other), build, mayShare));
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
                params.text("filter"),
                CatalogOrder.first(request),
                context);
    }
}
