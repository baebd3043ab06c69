package dev.store.server.consul.catalog;

import com.google.common.collect.Lists;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.filter.ConsulFilter;
import dev.store.server.consul.filter.FilterType;
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.ServiceReads;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.read.Reads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The routes below {@code /v1/catalog/} and {@code /v1/health/}. They show all instances, whichever interface
 * registered them.
 */
public final class CatalogRoutes {
    private static final List<String> STATES =
            List.of("any", "passing", "warning", "critical", "unknown", "maintenance");

    /** A node can be named by the start of its id, which is a UUID. */
    private static final Pattern ID_PREFIX = Pattern.compile("(?i)[0-9a-f][0-9a-f-]{1,35}");

    private final ListCache lists = new ListCache();

    /** Reads the instances and nodes that a route needs. */
    private interface Read {
        CompletableFuture<ServiceReads.Result> of(ConsulRequest request, ReadOptions read);
    }

    public void add(ConsulRoutes routes) {
        routes.get("catalog/services", this::names)
                .get("catalog/nodes", this::nodes)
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
                .as(WorkClass.ADMINISTRATION)
                .get(
                        "health/service/",
                        request -> service(request, "health", FilterType.HEALTH, ConsulInstanceJson::health))
                .get(
                        "health/connect/",
                        request -> service(request, "health/connect", FilterType.HEALTH, ConsulInstanceJson::health))
                .get("health/checks/", this::checksOfService)
                .get("health/node/", this::checksOfNode)
                .get("health/state/", this::checksInState);
    }

    private CompletableFuture<ConsulResponse> service(
            ConsulRequest request, String route, FilterType type, Function<ConsulInstanceJson, ObjectNode> render) {
        String service = request.name("service name");
        ConsulFilter filter = ConsulFilter.of(request, type);
        boolean connect = route.endsWith("/connect");
        boolean passing = route.startsWith("health") && request.params().isTrue("passing");
        List<String> tags = request.params().values("tag");
        return ofService(
                request,
                service,
                found -> filter.select(
                        Lists.transform(
                                sorted(request, onWantedNodes(request, found)),
                                state -> new ConsulInstanceJson(state, request.datacenter())),
                        shown -> shown.hasTags(tags)
                                && (!passing || shown.isPassing())
                                && (!connect || shown.isConnectNative()),
                        render));
    }

    private CompletableFuture<ConsulResponse> ofService(
            ConsulRequest request, String service, Function<ServiceReads.Result, Iterable<ObjectNode>> objects) {
        BlockingQueries.Query query = (read, known) -> ServiceReads.one(request, read, service)
                .thenApply(found -> list(found, known, () -> objects.apply(found)));
        return BlockingQueries.execute(
                request, ServiceReads.changesIgnoringCase(request, service), lists.ofService(request, service, query));
    }

    private static List<InstanceState> onWantedNodes(ConsulRequest request, ServiceReads.Result found) {
        if (!request.params().has("node-meta")) {
            return found.instances();
        }
        // The instances on a node with a record share its metadata, which is stored as JSON.
        Map<String, Boolean> byRecord = new HashMap<>();
        Predicate<InstanceState> matches = state -> CatalogNode.of(state).matchesNodeMeta(request.params());
        return LazyLists.filter(
                found.instances(),
                state -> state.hasNode()
                        ? byRecord.computeIfAbsent(Instances.host(state.getInstance()), _ -> matches.test(state))
                        : matches.test(state));
    }

    private static List<InstanceState> sorted(ConsulRequest request, List<InstanceState> instances) {
        List<List<InstanceState>> groups = Lists.transform(instances, List::of);
        return LazyLists.sorted(
                groups,
                state -> true,
                state -> CatalogOrder.of(
                        request,
                        Instances.host(state.getInstance()),
                        state.getInstance().getId()));
    }

    private static ConsulResponse list(ServiceReads.Result found, long known, Supplier<Iterable<ObjectNode>> objects) {
        return ConsulResponse.json(found.estimatedBytes(), () -> JsonChunks.array(objects.get()))
                .withIndex(found.index(known));
    }

    /** Responds with a list that depends only on one aspect of the namespace. */
    private CompletableFuture<ConsulResponse> all(
            ConsulRequest request,
            Aspect aspect,
            Read source,
            boolean withOwnNode,
            BiFunction<ServiceReads.Result, Long, ConsulResponse> render) {
        BlockingQueries.Query query =
                (read, known) -> source.of(request, read).thenApply(found -> render.apply(found, known));
        return BlockingQueries.execute(
                request, ServiceReads.changes(request, aspect), lists.ofCatalog(request, aspect, withOwnNode, query));
    }

    /** The names of services, with the tags of their instances. */
    private CompletableFuture<ConsulResponse> names(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.ROW);
        boolean filtered = request.params().has("filter");
        return all(
                request,
                Aspect.DEFINITIONS,
                ServiceReads::all,
                /* withOwnNode= */ false,
                (found, known) -> ConsulResponse.json(found.estimatedBytes(), () -> {
                            List<InstanceState> instances = onWantedNodes(request, found);
                            if (filtered) {
                                instances = LazyLists.filter(
                                        instances,
                                        state -> filter.test(
                                                new ConsulInstanceJson(state, request.datacenter()).catalogService()));
                            }
                            return ServiceTags.of(request.context(), instances);
                        })
                        .withIndex(found.index(known)));
    }

    /** The nodes with a record, those with an instance, and the caller's own. Of several with one name, the first counts. */
    private static List<CatalogNode> candidates(ConsulRequest request, ServiceReads.Result found) {
        return new ConcatenatedList<>(List.of(
                Lists.transform(found.nodes(), CatalogNode::of),
                Lists.transform(found.instances(), CatalogNode::of),
                List.of(CatalogNode.ofHost(request.callerAddress()))));
    }

    private static Optional<CatalogNode> named(ConsulRequest request, ServiceReads.Result found, String name) {
        return candidates(request, found).stream()
                .filter(node -> node.name().equalsIgnoreCase(name))
                .findFirst();
    }

    private static List<CatalogNode> nodes(
            ConsulRequest request, ServiceReads.Result found, Predicate<CatalogNode> wanted) {
        List<List<CatalogNode>> groups = Lists.transform(candidates(request, found), List::of);
        return LazyLists.filter(
                LazyLists.distinct(groups, node -> true, node -> CatalogOrder.of(request, node.name(), "")), wanted);
    }

    private CompletableFuture<ConsulResponse> nodes(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.NODE);
        return all(
                request,
                Aspect.NODES,
                ServiceReads::nodes,
                /* withOwnNode= */ true,
                (found, known) -> list(
                        found,
                        known,
                        () -> filter.select(
                                nodes(request, found, node -> node.matchesNodeMeta(request.params())),
                                _ -> true,
                                node -> node.json(request.datacenter()))));
    }

    private static List<InstanceState> on(ConsulRequest request, ServiceReads.Result found, String node) {
        return sorted(
                request,
                LazyLists.filter(
                        found.instances(),
                        state -> Instances.host(state.getInstance()).equalsIgnoreCase(node)));
    }

    /** Reads the node with a name. If there is none, the name may be the start of any node's id. */
    private static CompletableFuture<ServiceReads.Result> readNode(
            ConsulRequest request, ReadOptions read, String name) {
        return ServiceReads.onNode(request, read, name).thenCompose(found -> {
            if (named(request, found, name).isPresent() || !mayBeId(name)) {
                return CompletableFuture.completedFuture(found);
            }
            return ServiceReads.all(request, Reads.LOCAL);
        });
    }

    private static boolean mayBeId(String name) {
        return ID_PREFIX.matcher(name).matches();
    }

    private static @Nullable CatalogNode byNameOrId(ConsulRequest request, ServiceReads.Result found, String name) {
        CatalogNode named = named(request, found, name).orElse(null);
        if (named != null || !mayBeId(name)) {
            return named;
        }
        List<CatalogNode> matching =
                nodes(request, found, node -> node.id().regionMatches(true, 0, name, 0, name.length()));
        return matching.size() == 1 ? matching.get(0) : null;
    }

    private CompletableFuture<ConsulResponse> node(ConsulRequest request, boolean list) {
        String name = request.name("node name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.SERVICE);
        return all(
                request,
                mayBeId(name) ? Aspect.DEFINITIONS : Aspect.ofHost(name),
                (_, read) -> readNode(request, read, name),
                /* withOwnNode= */ true,
                (found, known) -> ConsulResponse.json(found.estimatedBytes(), () -> {
                            CatalogNode node = byNameOrId(request, found, name);
                            if (node == null) {
                                return list
                                        ? ConsulJson.object().putNull("Node").putNull("Services")
                                        : NullNode.getInstance();
                            }
                            List<ObjectNode> services = LazyLists.filter(
                                    Lists.transform(
                                            on(request, found, node.name()),
                                            state -> new ConsulInstanceJson(state, request.datacenter()).service()),
                                    filter);
                            ObjectNode json = ConsulJson.object().set("Node", node.json(request.datacenter()));
                            if (!list) {
                                json.set(
                                        "Services",
                                        ConsulJson.lazyObject(
                                                Lists.transform(services, List::of), service -> true, "ID"));
                            } else if (services.isEmpty() && !request.params().has("filter")) {
                                json.putNull("Services");
                            } else {
                                json.set("Services", JsonChunks.array(services));
                            }
                            return json;
                        })
                        .withIndex(found.index(known)));
    }

    private static List<ObjectNode> checks(
            ConsulRequest request,
            List<CatalogNode> nodes,
            List<InstanceState> instances,
            List<ObjectNode> others,
            Predicate<? super ObjectNode> wanted) {
        List<List<ObjectNode>> groups = new ConcatenatedList<>(List.of(
                Lists.transform(nodes, CatalogNode::checks),
                Lists.transform(instances, ConsulCheckJson::of),
                List.of(others)));
        return LazyLists.sorted(
                groups,
                wanted,
                check -> CatalogOrder.of(request, check.path("Node").asString(), ConsulCheckJson.id(check)));
    }

    private CompletableFuture<ConsulResponse> checksOfService(ConsulRequest request) {
        String service = request.name("service name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return ofService(
                request,
                service,
                found -> checks(request, List.of(), onWantedNodes(request, found), List.of(), filter));
    }

    private CompletableFuture<ConsulResponse> checksOfNode(ConsulRequest request) {
        String name = request.name("node name");
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return all(
                request,
                Aspect.ofHost(name),
                (_, read) -> ServiceReads.onNode(request, read, name),
                /* withOwnNode= */ true,
                (found, known) -> list(
                        found,
                        known,
                        () -> checks(
                                request,
                                named(request, found, name).stream().toList(),
                                on(request, found, name),
                                List.of(),
                                filter)));
    }

    private CompletableFuture<ConsulResponse> checksInState(ConsulRequest request) {
        String status = request.name("check state");
        if (!STATES.contains(status)) {
            throw ConsulException.badRequest("Invalid state: " + ConsulJson.quoteForError(status)
                    + " (expected: any, passing, warning or critical)");
        }
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        boolean passing = status.equals("any") || status.equals("passing");
        return all(
                request,
                passing ? Aspect.ALL : Aspect.TROUBLE,
                passing ? ServiceReads::all : ServiceReads::troubled,
                /* withOwnNode= */ passing,
                (found, known) -> list(
                        found,
                        known,
                        () -> checks(
                                request,
                                nodes(request, found, node -> node.matchesNodeMeta(request.params())),
                                onWantedNodes(request, found),
                                passing && !request.params().has("node-meta") ? RoutingChecks.of(request) : List.of(),
                                check -> (status.equals("any")
                                                || check.path("Status")
                                                        .asString()
                                                        .equals(status))
                                        && filter.test(check))));
    }
}
