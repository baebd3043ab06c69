package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import com.linecorp.armeria.common.HttpData;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.InstanceState;
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.KnownInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes below {@code /v1/agent/} that show the services and checks of the caller's host. */
final class AgentRoutes {
    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final Duration HASH_WAIT_MAX = Duration.ofMinutes(10);
    private static final int HASH_CHARACTERS = 16;

    /** The health states, from best to worst. */
    private static final List<String> STATES = List.of("passing", "warning", "critical", "maintenance");

    private final RecentOutputs outputs = new RecentOutputs();

    void add(ConsulRoutes routes) {
        new AgentWrites(outputs).add(routes);
        routes.get("agent/services", AgentRoutes::services)
                .get("agent/checks", this::checks)
                .get("agent/service/", ask -> {
                    Duration wait = ask.params().duration("wait");
                    Duration bounded =
                            wait == null || wait.isZero() || wait.compareTo(HASH_WAIT_MAX) > 0 ? HASH_WAIT_MAX : wait;
                    return service(ask, System.nanoTime() + bounded.toNanos());
                })
                .get("agent/health/service/id/", this::healthOfId)
                .get("agent/health/service/name/", this::healthOfName);
    }

    /** The instances of the caller's host that the caller may read. */
    private static CompletableFuture<List<InstanceState>> own(Ask ask, Permissions permissions) {
        return ServiceReads.some(
                        ask,
                        ask.read(),
                        permissions,
                        state -> Places.isOwn(state, ask.from())
                                && permissions.allows(READ, state.getInstance().getService()))
                .thenApply(ServiceReads.Found::instances);
    }

    private static CompletableFuture<Answer> services(Ask ask) {
        Filter filter = Filter.of(ask, FilterType.SERVICE);
        return ask.backend()
                .requireSomeService(ask)
                .thenCompose(permissions -> own(ask, permissions))
                .thenApply(own -> byId(own, "ID", () -> own.stream()
                        .map(state -> new Shown(state, ask.datacenter()).agentService())
                        .filter(filter)));
    }

    private CompletableFuture<Answer> checks(Ask ask) {
        Filter filter = Filter.of(ask, FilterType.CHECK);
        return ask.backend().requireSomeService(ask).thenCompose(permissions -> own(ask, permissions)
                .thenApply(own -> {
                    KnownInstance node = ask.backend().services().node(permissions.namespace(), ask.from());
                    List<InstanceState> owners = new ArrayList<>(own);
                    if (node != null && (!own.isEmpty() || permissions.allows(READ, Instances.NODES))) {
                        owners.add(node.state());
                    }
                    return byId(own, "CheckID", () -> owners.stream()
                            .flatMap(state -> outputs.checks(permissions.namespace(), state).stream())
                            .filter(check -> !ShownChecks.id(check).equals(Nodes.CHECK))
                            .filter(filter));
                }));
    }

    private static Answer byId(List<InstanceState> instances, String field, Supplier<Stream<ObjectNode>> objects) {
        return Answer.json(ServiceReads.weight(instances), () -> {
            ObjectNode json = Json.object();
            objects.get().forEach(object -> json.set(object.path(field).asText(), object));
            return json;
        });
    }

    /** An instance, and a revision up to which it is known to be current. */
    private record Read(InstanceState state, long revision) {}

    private static CompletableFuture<Read> read(Ask ask) {
        String id = ask.name("service ID");
        Backend backend = ask.backend();
        return backend.requireSomeService(ask)
                .thenCompose(permissions -> backend.places(ask, permissions))
                .thenCompose(places -> {
                    InstanceState state = places.service(id, READ).state();
                    return backend.requireService(ask, READ, state.getInstance().getService())
                            .thenApply(allowed -> new Read(state, places.revision()));
                });
    }

    /** With {@code ?hash=}, waits until the definition no longer has that hash. */
    private static CompletableFuture<Answer> service(Ask ask, long deadlineNanos) {
        return read(ask).thenCompose(found -> {
            ObjectNode json = new Shown(found.state, ask.datacenter()).agentService();
            String hash = Hashing.sha256()
                    .hashBytes(Json.write(json, false))
                    .toString()
                    .substring(0, HASH_CHARACTERS);
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0 || !hash.equals(ask.params().text("hash"))) {
                return Answer.json(json.put("ContentHash", hash))
                        .header("x-consul-contenthash", hash)
                        .now();
            }
            CompletableFuture<Long> changed = new CompletableFuture<>();
            var timer = ask.context().eventLoop().schedule(() -> changed.complete(0L), leftNanos, TimeUnit.NANOSECONDS);
            ServiceReads.changes(ask, found.state.getInstance().getService()).begin(found.revision, changed);
            return changed.whenComplete((revision, failure) -> timer.cancel(false))
                    .thenCompose(revision -> service(ask, deadlineNanos));
        });
    }

    private CompletableFuture<Answer> healthOfId(Ask ask) {
        return read(ask).handle((found, failure) -> {
            if (failure == null) {
                ObjectNode json = health(ask, found.state);
                return withStatus(ask, json, json.path("AggregatedStatus").asText());
            }
            ConsulException error = ConsulException.of(failure);
            if (error.status() != 404) {
                throw error;
            }
            ObjectNode none = Json.object().put("AggregatedStatus", "critical");
            return withStatus(ask, none.putNull("Service").putNull("Checks"), "ServiceId " + ask.rest() + " not found");
        });
    }

    /** A caller whose host has no instance, such as a load balancer, gets those of all hosts. */
    private CompletableFuture<Answer> healthOfName(Ask ask) {
        String name = ask.name("service name");
        return ServiceReads.exactly(ask, name).thenApply(found -> {
            List<InstanceState> all = found.instances().stream()
                    .filter(state -> !StoredFields.source(state.getInstance()).equals(StoredFields.CATALOG))
                    .toList();
            List<InstanceState> own = all.stream()
                    .filter(state -> Places.isOwn(state, ask.from()))
                    .toList();
            List<ObjectNode> list = (own.isEmpty() ? all : own)
                    .stream().map(state -> health(ask, state)).toList();
            String status = list.isEmpty()
                    ? "ServiceName " + ask.rest() + " Not Found"
                    : worst(list.stream()
                            .map(each -> each.path("AggregatedStatus").asText()));
            return withStatus(ask, Json.array().addAll(list), status);
        });
    }

    private ObjectNode health(Ask ask, InstanceState state) {
        List<ObjectNode> checks = new ArrayList<>(outputs.checks(Backend.namespace(ask), state));
        if (state.hasNode()) {
            checks.addAll(outputs.checks(Backend.namespace(ask), state.getNode()));
        }
        String status = state.getInstance().getDraining() ? "maintenance" : ShownChecks.word(state.getStatus());
        ObjectNode json = Json.object()
                .put("AggregatedStatus", status)
                .set("Service", new Shown(state, ask.datacenter()).agentService());
        json.putArray("Checks").addAll(checks);
        return json;
    }

    private static String worst(Stream<String> states) {
        return states.max(Comparator.comparingInt(STATES::indexOf)).orElseThrow();
    }

    /**
     * Builds a health response whose HTTP status reflects the state.
     *
     * @param reason one of {@link #STATES}, or a message that says what was not found
     */
    private static Answer withStatus(Ask ask, JsonNode json, String reason) {
        int status =
                switch (reason) {
                    case "passing" -> 200;
                    case "warning" -> 429;
                    case "critical", "maintenance" -> 503;
                    default -> 404;
                };
        boolean text = ask.params().text("format").equals("text")
                || ask.context().request().headers().get("accept", "").startsWith("text/plain");
        return (text ? Answer.bytes(HttpData.ofUtf8(reason)) : Answer.json(json))
                .status(status)
                .header("x-consul-reason", status == 404 ? "not found" : reason);
    }
}
