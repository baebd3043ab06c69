package dev.store.server.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** {@code /v1/catalog/} and {@code /v1/health/}: what is registered, by whichever interface. */
final class CatalogRoutes {
    private final WrittenLists written = new WrittenLists();

    void add(ConsulRoutes routes) {
        routes.get("catalog/services", ask -> all(ask, CatalogRoutes::names))
                .get("catalog/nodes", ask -> all(ask, CatalogRoutes::nodes))
                .get("catalog/service/", ask -> service(ask, "catalog", false, Shown::row))
                .getPublic("catalog/connect/", ask -> Answer.json(Json.array()).now())
                .get("catalog/node/", ask -> node(ask, false))
                .get("catalog/node-services/", ask -> node(ask, true))
                .put("catalog/register", CatalogRoutes::register)
                .put("catalog/deregister", CatalogRoutes::deregister)
                .get(
                        "health/service/",
                        ask -> service(ask, "health", ask.params().isTrue("passing"), Shown::health))
                .getPublic("health/connect/", ask -> Answer.json(Json.array()).now())
                .get("health/checks/", ask -> {
                    String service = ask.name("service name");
                    return Waits.answer(ask, ServiceReads.changes(ask, service), (read, known) -> ServiceReads.one(
                                    ask, read, service)
                            .thenApply(found -> checks(ask, found, known, false, check -> true)));
                })
                .get("health/node/", ask -> {
                    String node = ask.name("node name");
                    return all(ask, (found, known) -> checks(ask, on(node, found), known, true, check -> true));
                })
                .get("health/state/", ask -> {
                    String status = ask.name("check state");
                    if (!List.of("any", "passing", "warning", "critical").contains(status)) {
                        throw ConsulException.badRequest("Invalid state: " + Json.shown(status));
                    }
                    return all(
                            ask,
                            (found, known) -> checks(
                                    ask,
                                    found,
                                    known,
                                    true,
                                    check -> status.equals("any")
                                            || check.path("Status").asText().equals(status)));
                });
    }

    private CompletableFuture<Answer> service(
            Ask ask, String name, boolean passing, java.util.function.Function<Shown, ObjectNode> form) {
        String service = ask.name("service name");
        Filter.of(ask);
        WrittenLists.Asked asked = new WrittenLists.Asked(name, ask.namespace(), service, passing);
        boolean plain = WrittenLists.isPlain(ask.params());
        Waits.Query query =
                (read, known) -> ServiceReads.one(ask, read, service).thenCompose(found -> {
                    Answer answer = Selected.list(ask, found, known, passing, form);
                    return plain ? written.keep(ask, asked, found, answer) : answer.now();
                });
        return Waits.answer(ask, ServiceReads.changes(ask, service), plain ? written.around(ask, asked, query) : query);
    }

    private static CompletableFuture<Answer> all(Ask ask, BiFunction<ServiceReads.Found, Long, Answer> form) {
        Filter.of(ask);
        return Waits.answer(ask, ServiceReads.changes(ask), (read, known) -> ServiceReads.all(ask, read)
                .thenApply(found -> form.apply(found, known)));
    }

    /** Names of services with the tags of their instances. */
    private static Answer names(ServiceReads.Found found, long known) {
        Map<String, TreeSet<String>> tags = new TreeMap<>();
        for (InstanceState state : found.instances()) {
            tags.computeIfAbsent(state.getInstance().getService(), name -> new TreeSet<>())
                    .addAll(state.getInstance().getTagsList());
        }
        ObjectNode json = Json.object();
        tags.forEach((name, some) -> json.set(name, Json.array(some)));
        return Answer.json(json).at(found.index(known));
    }

    private static Answer nodes(ServiceReads.Found found, long known) {
        Map<String, JsonNode> nodes = new TreeMap<>();
        found.instances()
                .forEach(
                        state -> nodes.computeIfAbsent(state.getInstance().getNode(), name -> new Shown(state).node()));
        ArrayNode list = Json.array();
        nodes.values().forEach(list::add);
        return Answer.json(list).at(found.index(known));
    }

    private static ServiceReads.Found on(String node, ServiceReads.Found found) {
        return new ServiceReads.Found(
                found.instances().stream()
                        .filter(state -> state.getInstance().getNode().equals(node))
                        .toList(),
                found.services(),
                found.index(),
                found.revision());
    }

    private static CompletableFuture<Answer> node(Ask ask, boolean list) {
        String node = ask.name("node name");
        return all(ask, (all, known) -> {
            ServiceReads.Found found = on(node, all);
            if (found.instances().isEmpty()) {
                return Answer.json(NullNode.getInstance()).at(found.index(known));
            }
            ObjectNode json = Json.object();
            json.set("Node", new Shown(found.instances().get(0)).node());
            ArrayNode services = Json.array();
            ObjectNode byId = Json.object();
            for (InstanceState state : found.instances()) {
                ObjectNode service = new Shown(state).service();
                services.add(service);
                byId.set(state.getInstance().getId(), service);
            }
            json.set("Services", list ? services : byId);
            return Answer.json(json).at(found.index(known));
        });
    }

    private static Answer checks(
            Ask ask, ServiceReads.Found found, long known, boolean nodes, Predicate<JsonNode> wanted) {
        Filter filter = Filter.of(ask);
        return Answer.json(found.weight(), () -> {
                    ArrayNode list = Json.array();
                    Map<String, JsonNode> seen = new LinkedHashMap<>();
                    for (InstanceState state : found.instances()) {
                        for (JsonNode check : new Shown(state).checks()) {
                            boolean ofNode = check.path("ServiceID").asText().isEmpty();
                            if ((!ofNode
                                            || (nodes
                                                    && seen.putIfAbsent(
                                                                    state.getInstance()
                                                                            .getNode(),
                                                                    check)
                                                            == null))
                                    && wanted.test(check)
                                    && filter.test(check)) {
                                list.add(check);
                            }
                        }
                    }
                    return list;
                })
                .at(found.index(known));
    }

    /** Somebody registers for others: what he says of checks holds until he says something else. */
    private static CompletableFuture<Answer> register(Ask ask) {
        JsonNode body = Json.read(ask.body());
        String node = Json.text(body, "Node");
        String address = Json.text(body, "Address");
        if (node.isEmpty() || address.isEmpty()) {
            throw ConsulException.badRequest("Must provide node and address");
        }
        if (Json.field(body, "Service").isMissingNode()) {
            throw ConsulException.badRequest("Must provide a service: nodes are known by their services only");
        }
        List<JsonNode> checks = new ArrayList<>();
        if (!Json.field(body, "Check").isMissingNode()) {
            checks.add(Json.part(body, "Check"));
        }
        Json.list(body, "Checks").forEach(checks::add);
        Instance instance = Registration.of(Json.part(body, "Service"), "Service", node, address, checks);
        return ask.call(
                        DiscoveryGrpc.getRegisterMethod(),
                        RegisterRequest.newBuilder()
                                .setNamespace(ask.namespace())
                                .setInstance(instance)
                                .build())
                .thenApply(done -> Answer.bool(true));
    }

    private static CompletableFuture<Answer> deregister(Ask ask) {
        JsonNode body = Json.read(ask.body());
        String node = Json.text(body, "Node");
        String id = Json.text(body, "ServiceID");
        if (node.isEmpty()) {
            throw ConsulException.badRequest("Must provide node");
        }
        return ask.backend()
                .requireSomeService(ask)
                .thenCompose(permissions -> ServiceReads.some(ask, ask.read(), permissions, permissions::knows)
                        .thenCompose(found -> CompletableFuture.allOf(targets(on(node, found), id, permissions).stream()
                                .map(instance -> ask.call(DiscoveryGrpc.getDeregisterMethod(), removal(ask, instance)))
                                .toArray(CompletableFuture<?>[]::new))))
                .thenApply(done -> Answer.bool(true));
    }

    /** The instances to deregister. If teams use the same id on one node, the caller means its own. */
    private static List<Instance> targets(ServiceReads.Found onNode, String id, Permissions permissions) {
        List<Instance> named = onNode.instances().stream()
                .map(InstanceState::getInstance)
                .filter(instance -> id.isEmpty() || instance.getId().equals(id))
                .toList();
        List<Instance> own = named.stream()
                .filter(instance -> permissions.allows(AccessAction.ACCESS_ACTION_WRITE, instance.getService()))
                .toList();
        return id.isEmpty() || own.isEmpty() ? named : own;
    }

    private static DeregisterRequest removal(Ask ask, Instance instance) {
        return DeregisterRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRef(InstanceRef.newBuilder()
                        .setService(instance.getService())
                        .setNode(instance.getNode())
                        .setId(instance.getId()))
                .build();
    }
}
