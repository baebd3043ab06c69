package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.InstanceState;
import dev.store.server.core.records.Instances;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes below {@code /v1/catalog/} and {@code /v1/health/}. They show all instances, whichever interface
 * registered them.
 */
final class CatalogRoutes {
    private static final List<String> STATES =
            List.of("any", "passing", "warning", "critical", "unknown", "maintenance");

    /** A node can be named by a prefix of its id that is at least this long. */
    private static final int ID_PREFIX_MIN = 2;

    private final WrittenLists written = new WrittenLists();

    void add(ConsulRoutes routes) {
        routes.get("catalog/services", CatalogRoutes::names)
                .get("catalog/nodes", CatalogRoutes::nodes)
                .get("catalog/service/", ask -> service(ask, "catalog", FilterType.ROW, Shown::row))
                .get("catalog/connect/", ask -> service(ask, "catalog/connect", FilterType.ROW, Shown::row))
                .get("catalog/node/", ask -> node(ask, false))
                .get("catalog/node-services/", ask -> node(ask, true))
                .put("catalog/register", CatalogWrites::register)
                .put("catalog/deregister", CatalogWrites::deregister)
                .get("health/service/", ask -> service(ask, "health", FilterType.HEALTH, Shown::health))
                .get("health/connect/", ask -> service(ask, "health/connect", FilterType.HEALTH, Shown::health))
                .get("health/checks/", CatalogRoutes::checksOfService)
                .get("health/node/", CatalogRoutes::checksOfNode)
                .get("health/state/", CatalogRoutes::checksInState);
    }

    private CompletableFuture<Answer> service(
            Ask ask, String route, FilterType type, Function<Shown, ObjectNode> form) {
        String service = ask.name("service name");
        Filter filter = Filter.of(ask, type);
        boolean connect = route.endsWith("/connect");
        boolean passing = route.startsWith("health") && ask.params().isTrue("passing");
        List<String> tags = ask.params().texts("tag");
        WrittenLists.Asked asked = new WrittenLists.Asked(route, ask.namespace(), service, passing);
        Waits.Query query =
                (read, known) -> ServiceReads.one(ask, read, service).thenCompose(found -> {
                    Answer answer = list(found, known, () -> onWantedNodes(ask, found)
                            .sorted(near(ask, (InstanceState state) -> Instances.host(state.getInstance()))
                                    .thenComparing(Shown.ORDER))
                            .map(state -> new Shown(state, ask.datacenter()))
                            .filter(shown -> shown.hasTags(tags) && (!passing || shown.isPassing()))
                            .filter(shown -> !connect || shown.isConnectNative())
                            .map(form)
                            .filter(filter));
                    return WrittenLists.isPlain(ask, service) ? written.keep(ask, asked, found, answer) : answer.now();
                });
        return Waits.answer(ask, ServiceReads.changesIgnoringCase(ask, service), written.around(ask, asked, query));
    }

    private static Stream<InstanceState> onWantedNodes(Ask ask, ServiceReads.Found found) {
        return found.instances().stream()
                .filter(state ->
                        !ask.params().has("node-meta") || CatalogNode.of(state).fits(ask.params()));
    }

    /** Store measures no round-trip times, so {@code ?near=} only puts the named node first. */
    private static <T> Comparator<T> near(Ask ask, Function<T, String> node) {
        String near = ask.params().text("near");
        String name = near.equals("_agent") || near.equals("_ip") ? ask.from() : near;
        return Comparator.comparing(item -> !node.apply(item).equalsIgnoreCase(name));
    }

    private static Answer list(ServiceReads.Found found, long known, Supplier<Stream<ObjectNode>> objects) {
        return Answer.json(
                        found.weight(), () -> Json.array().addAll(objects.get().toList()))
                .at(found.index(known));
    }

    private static CompletableFuture<Answer> all(Ask ask, BiFunction<ServiceReads.Found, Long, Answer> form) {
        return Waits.answer(ask, ServiceReads.changes(ask), (read, known) -> ServiceReads.all(ask, read)
                .thenApply(found -> form.apply(found, known)));
    }

    /** The names of services, with the tags of their instances. */
    private static CompletableFuture<Answer> names(Ask ask) {
        Filter filter = Filter.of(ask, FilterType.ROW);
        boolean filtered = ask.params().has("filter");
        return all(ask, (found, known) -> Answer.json(found.weight(), () -> {
                    Map<String, TreeSet<String>> tags = new TreeMap<>();
                    onWantedNodes(ask, found)
                            .filter(state -> !filtered || filter.test(new Shown(state, ask.datacenter()).row()))
                            .map(InstanceState::getInstance)
                            .forEach(instance -> tags.computeIfAbsent(instance.getService(), name -> new TreeSet<>())
                                    .addAll(Shown.tags(instance)));
                    ObjectNode json = Json.object();
                    tags.forEach((name, some) -> json.set(name, Json.array(some)));
                    return json;
                })
                .at(found.index(known)));
    }

    /** All nodes by case-insensitive name: those with a record, those with an instance, and the caller's own. */
    private static Map<String, CatalogNode> nodes(Ask ask, ServiceReads.Found found) {
        Map<String, CatalogNode> nodes = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Stream.concat(found.nodes().stream(), found.instances().stream())
                .forEach(state ->
                        nodes.computeIfAbsent(Instances.host(state.getInstance()), name -> CatalogNode.of(state)));
        nodes.computeIfAbsent(ask.from(), CatalogNode::ofHost);
        return nodes;
    }

    private static CompletableFuture<Answer> nodes(Ask ask) {
        Filter filter = Filter.of(ask, FilterType.NODE);
        return all(
                ask,
                (found, known) -> list(found, known, () -> nodes(ask, found).values().stream()
                        .filter(node -> node.fits(ask.params()))
                        .sorted(near(ask, CatalogNode::name))
                        .map(node -> node.json(ask.datacenter()))
                        .filter(filter)));
    }

    private static Stream<InstanceState> on(String node, ServiceReads.Found found) {
        return found.instances().stream()
                .filter(state -> Instances.host(state.getInstance()).equalsIgnoreCase(node))
                .sorted(Shown.ORDER);
    }

    private static @Nullable CatalogNode byNameOrId(Map<String, CatalogNode> nodes, String name) {
        CatalogNode named = nodes.get(name);
        if (named != null || name.length() < ID_PREFIX_MIN) {
            return named;
        }
        List<CatalogNode> fitting = nodes.values().stream()
                .filter(node -> node.id().regionMatches(true, 0, name, 0, name.length()))
                .toList();
        return fitting.size() == 1 ? fitting.get(0) : null;
    }

    private static CompletableFuture<Answer> node(Ask ask, boolean list) {
        String name = ask.name("node name");
        Filter filter = Filter.of(ask, FilterType.SERVICE);
        return all(ask, (found, known) -> Answer.json(found.weight(), () -> {
                    CatalogNode node = byNameOrId(nodes(ask, found), name);
                    if (node == null) {
                        return list ? Json.object().putNull("Node").putNull("Services") : NullNode.getInstance();
                    }
                    List<ObjectNode> services = on(node.name(), found)
                            .map(state -> new Shown(state, ask.datacenter()).service())
                            .filter(filter)
                            .toList();
                    ObjectNode json = Json.object().set("Node", node.json(ask.datacenter()));
                    if (!list) {
                        ObjectNode byId = json.putObject("Services");
                        services.forEach(service -> byId.set(service.path("ID").asText(), service));
                    } else if (services.isEmpty() && !ask.params().has("filter")) {
                        json.putNull("Services");
                    } else {
                        json.putArray("Services").addAll(services);
                    }
                    return json;
                })
                .at(found.index(known)));
    }

    private static Stream<ObjectNode> checks(Ask ask, Stream<CatalogNode> nodes, Stream<InstanceState> instances) {
        return Stream.concat(
                        nodes.flatMap(node -> node.checks().stream()),
                        instances.flatMap(state -> ShownChecks.of(state).stream()))
                .sorted(near(ask, (JsonNode check) -> check.path("Node").asText())
                        .thenComparing(ShownChecks.ORDER));
    }

    private static CompletableFuture<Answer> checksOfService(Ask ask) {
        String service = ask.name("service name");
        Filter filter = Filter.of(ask, FilterType.CHECK);
        return Waits.answer(ask, ServiceReads.changesIgnoringCase(ask, service), (read, known) -> ServiceReads.one(
                        ask, read, service)
                .thenApply(found -> list(found, known, () -> checks(ask, Stream.of(), onWantedNodes(ask, found))
                        .filter(filter))));
    }

    private static CompletableFuture<Answer> checksOfNode(Ask ask) {
        String name = ask.name("node name");
        Filter filter = Filter.of(ask, FilterType.CHECK);
        return all(
                ask,
                (found, known) -> list(found, known, () -> checks(
                                ask, Stream.ofNullable(nodes(ask, found).get(name)), on(name, found))
                        .filter(filter)));
    }

    private static CompletableFuture<Answer> checksInState(Ask ask) {
        String status = ask.name("check state");
        if (!STATES.contains(status)) {
            throw ConsulException.badRequest(
                    "Invalid state: " + Json.shown(status) + " (expected: any, passing, warning or critical)");
        }
        Filter filter = Filter.of(ask, FilterType.CHECK);
        return all(
                ask,
                (found, known) -> list(found, known, () -> checks(
                                ask,
                                nodes(ask, found).values().stream().filter(node -> node.fits(ask.params())),
                                onWantedNodes(ask, found))
                        .filter(check -> status.equals("any")
                                || check.path("Status").asText().equals(status))
                        .filter(filter)));
    }
}
