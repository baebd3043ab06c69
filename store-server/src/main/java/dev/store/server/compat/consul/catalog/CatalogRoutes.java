package dev.store.server.compat.consul.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.InstanceState;
import dev.store.server.compat.consul.filter.ConsulFilter;
import dev.store.server.compat.consul.filter.FilterType;
import dev.store.server.compat.consul.model.CatalogNode;
import dev.store.server.compat.consul.model.ConsulCheckJson;
import dev.store.server.compat.consul.model.ConsulInstanceJson;
import dev.store.server.compat.consul.protocol.ConsulException;
import dev.store.server.compat.consul.protocol.ConsulJson;
import dev.store.server.compat.consul.protocol.ConsulResponse;
import dev.store.server.compat.consul.request.BlockingQueries;
import dev.store.server.compat.consul.request.ConsulRequest;
import dev.store.server.compat.consul.request.ConsulRoutes;
import dev.store.server.compat.consul.request.ServiceReads;
import dev.store.server.core.http.LargeHttpResponses;
import dev.store.server.core.records.Instances;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes below {@code /v1/catalog/} and {@code /v1/health/}. They show all instances, whichever interface
 * registered them.
 */
public final class CatalogRoutes {
    private static final int MAX_LISTED = 100_000;

    private static final List<String> STATES =
            List.of("any", "passing", "warning", "critical", "unknown", "maintenance");

    /** A node can be named by a prefix of its id that is at least this long. */
    private static final int ID_PREFIX_MIN = 2;

    private final InstanceListCache listCache = new InstanceListCache();

    public void add(ConsulRoutes routes) {
        routes.get("catalog/services", CatalogRoutes::names)
                .get("catalog/nodes", CatalogRoutes::nodes)
                .get(
                        "catalog/service/",
                        request -> service(request, "catalog", FilterType.ROW, ConsulInstanceJson::catalogService))
                .get(
                        "catalog/connect/",
                        request ->
                                service(request, "catalog/connect", FilterType.ROW, ConsulInstanceJson::catalogService))
                .get("catalog/node/", request -> node(request, false))
                .get("catalog/node-services/", request -> node(request, true))
                .put("catalog/register", CatalogWrites::register)
                .put("catalog/deregister", CatalogWrites::deregister)
                .get(
                        "health/service/",
                        request -> service(request, "health", FilterType.HEALTH, ConsulInstanceJson::health))
                .get(
                        "health/connect/",
                        request -> service(request, "health/connect", FilterType.HEALTH, ConsulInstanceJson::health))
                .get("health/checks/", CatalogRoutes::checksOfService)
                .get("health/node/", CatalogRoutes::checksOfNode)
                .get("health/state/", CatalogRoutes::checksInState);
    }

    private CompletableFuture<ConsulResponse> service(
            ConsulRequest request, String route, FilterType type, Function<ConsulInstanceJson, ObjectNode> render) {
        String service = request.name("service name");
        ConsulFilter filter = ConsulFilter.of(request, type);
        boolean connect = route.endsWith("/connect");
        boolean passing = route.startsWith("health") && request.params().isTrue("passing");
        List<String> tags = request.params().values("tag");
        InstanceListCache.CacheKey cacheKey =
                new InstanceListCache.CacheKey(route, request.namespace(), service, passing);
        BlockingQueries.Query query =
                (read, known) -> ServiceReads.one(request, read, service).thenCompose(found -> {
                    ConsulResponse response = list(found, known, () -> onWantedNodes(request, found)
                            .sorted(near(request, (InstanceState state) -> Instances.host(state.getInstance()))
                                    .thenComparing(ConsulInstanceJson.ORDER))
                            .map(state -> new ConsulInstanceJson(state, request.datacenter()))
                            .filter(shown -> shown.hasTags(tags) && (!passing || shown.isPassing()))
                            .filter(shown -> !connect || shown.isConnectNative())
                            .map(render)
                            .filter(filter));
                    return InstanceListCache.isCacheable(request, service)
                            ? listCache.serializeAndCache(request, cacheKey, found, response)
                            : response.completed();
                });
        return BlockingQueries.execute(
                request,
                ServiceReads.changesIgnoringCase(request, service),
                listCache.cached(request, cacheKey, query));
    }

    private static Stream<InstanceState> onWantedNodes(ConsulRequest request, ServiceReads.Result found) {
        return found.instances().stream()
                .filter(state -> !request.params().has("node-meta")
                        || CatalogNode.of(state).matchesNodeMeta(request.params()));
    }

    /** Store measures no round-trip times, so {@code ?near=} only puts the named node first. */
    private static <T> Comparator<T> near(ConsulRequest request, Function<T, String> node) {
        String near = request.params().text("near");
        String name = near.equals("_agent") || near.equals("_ip") ? request.callerAddress() : near;
        return Comparator.comparing(item -> !node.apply(item).equalsIgnoreCase(name));
    }

    private static Stream<ObjectNode> listable(ServiceReads.Result found, Stream<ObjectNode> objects) {
        return LargeHttpResponses.listable(
                "nodes and checks",
                objects,
                LargeHttpResponses.limitAmong(found.instances().size(), MAX_LISTED));
    }

    private static ConsulResponse list(ServiceReads.Result found, long known, Supplier<Stream<ObjectNode>> objects) {
        return ConsulResponse.json(found.estimatedBytes(), () -> ConsulJson.array()
                        .addAll(listable(found, objects.get()).toList()))
                .withIndex(found.index(known));
    }

    private static CompletableFuture<ConsulResponse> all(
            ConsulRequest request, BiFunction<ServiceReads.Result, Long, ConsulResponse> render) {
        return BlockingQueries.execute(
                request, ServiceReads.changes(request), (read, known) -> ServiceReads.all(request, read)
                        .thenApply(found -> render.apply(found, known)));
    }

    /** The names of services, with the tags of their instances. */
    private static CompletableFuture<ConsulResponse> names(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.ROW);
        boolean filtered = request.params().has("filter");
        return all(request, (found, known) -> ConsulResponse.json(found.estimatedBytes(), () -> {
                    Map<String, TreeSet<String>> tags = new TreeMap<>();
                    onWantedNodes(request, found)
                            .filter(state -> !filtered
                                    || filter.test(
                                            new ConsulInstanceJson(state, request.datacenter()).catalogService()))
                            .map(InstanceState::getInstance)
                            .forEach(instance -> tags.computeIfAbsent(instance.getService(), name -> new TreeSet<>())
                                    .addAll(ConsulInstanceJson.tags(instance)));
                    ObjectNode json = ConsulJson.object();
                    tags.forEach((name, some) -> json.set(name, ConsulJson.array(some)));
                    return json;
                })
                .withIndex(found.index(known)));
    }

    /** All nodes by case-insensitive name: those with a record, those with an instance, and the caller's own. */
    private static Map<String, CatalogNode> nodes(ConsulRequest request, ServiceReads.Result found) {
        Map<String, CatalogNode> nodes = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Stream.concat(found.nodes().stream(), found.instances().stream())
                .forEach(state ->
                        nodes.computeIfAbsent(Instances.host(state.getInstance()), name -> CatalogNode.of(state)));
        nodes.computeIfAbsent(request.callerAddress(), CatalogNode::ofHost);
        return nodes;
    }

    private static CompletableFuture<ConsulResponse> nodes(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.NODE);
        return all(
                request,
                (found, known) -> list(found, known, () -> nodes(request, found).values().stream()
                        .filter(node -> node.matchesNodeMeta(request.params()))
                        .sorted(near(request, CatalogNode::name))
                        .map(node -> node.json(request.datacenter()))
                        .filter(filter)));
    }

    private static Stream<InstanceState> on(String node, ServiceReads.Result found) {
        return found.instances().stream()
                .filter(state -> Instances.host(state.getInstance()).equalsIgnoreCase(node))
                .sorted(ConsulInstanceJson.ORDER);
    }

    private static @Nullable CatalogNode byNameOrId(Map<String, CatalogNode> nodes, String name) {
        CatalogNode named = nodes.get(name);
        if (named != null || name.length() < ID_PREFIX_MIN) {
            return named;
        }
        List<CatalogNode> matching = nodes.values().stream()
                .filter(node -> node.id().regionMatches(true, 0, name, 0, name.length()))
                .toList();
        return matching.size() == 1 ? matching.get(0) : null;
    }

    private static CompletableFuture<ConsulResponse> node(ConsulRequest request, boolean list) {
        String name = request.name("node name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.SERVICE);
        return all(request, (found, known) -> ConsulResponse.json(found.estimatedBytes(), () -> {
                    CatalogNode node = byNameOrId(nodes(request, found), name);
                    if (node == null) {
                        return list ? ConsulJson.object().putNull("Node").putNull("Services") : NullNode.getInstance();
                    }
                    List<ObjectNode> services = on(node.name(), found)
                            .map(state -> new ConsulInstanceJson(state, request.datacenter()).service())
                            .filter(filter)
                            .toList();
                    ObjectNode json = ConsulJson.object().set("Node", node.json(request.datacenter()));
                    if (!list) {
                        ObjectNode byId = json.putObject("Services");
                        services.forEach(service -> byId.set(service.path("ID").asText(), service));
                    } else if (services.isEmpty() && !request.params().has("filter")) {
                        json.putNull("Services");
                    } else {
                        json.putArray("Services").addAll(services);
                    }
                    return json;
                })
                .withIndex(found.index(known)));
    }

    private static Stream<ObjectNode> checks(
            ConsulRequest request,
            ServiceReads.Result found,
            Stream<CatalogNode> nodes,
            Stream<InstanceState> instances,
            Predicate<? super ObjectNode> wanted) {
        return listable(
                        found,
                        Stream.concat(
                                        nodes.flatMap(node -> node.checks().stream()),
                                        instances.flatMap(state -> ConsulCheckJson.of(state).stream()))
                                .filter(wanted))
                .sorted(near(request, (JsonNode check) -> check.path("Node").asText())
                        .thenComparing(ConsulCheckJson.ORDER));
    }

    private static CompletableFuture<ConsulResponse> checksOfService(ConsulRequest request) {
        String service = request.name("service name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return BlockingQueries.execute(
                request, ServiceReads.changesIgnoringCase(request, service), (read, known) -> ServiceReads.one(
                                request, read, service)
                        .thenApply(found -> list(
                                found,
                                known,
                                () -> checks(request, found, Stream.of(), onWantedNodes(request, found), filter))));
    }

    private static CompletableFuture<ConsulResponse> checksOfNode(ConsulRequest request) {
        String name = request.name("node name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return all(
                request,
                (found, known) -> list(
                        found,
                        known,
                        () -> checks(
                                request,
                                found,
                                Stream.ofNullable(nodes(request, found).get(name)),
                                on(name, found),
                                filter)));
    }

    private static CompletableFuture<ConsulResponse> checksInState(ConsulRequest request) {
        String status = request.name("check state");
        if (!STATES.contains(status)) {
            throw ConsulException.badRequest("Invalid state: " + ConsulJson.quoteForError(status)
                    + " (expected: any, passing, warning or critical)");
        }
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return all(
                request,
                (found, known) -> list(
                        found,
                        known,
                        () -> checks(
                                request,
                                found,
                                nodes(request, found).values().stream()
                                        .filter(node -> node.matchesNodeMeta(request.params())),
                                onWantedNodes(request, found),
                                check -> (status.equals("any")
                                                || check.path("Status").asText().equals(status))
                                        && filter.test(check))));
    }
}
