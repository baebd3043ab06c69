package dev.store.server.consul.catalog;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.linecorp.armeria.common.HttpData;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.filter.ConsulFilter;
import dev.store.server.consul.filter.FilterType;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.model.Nodes;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.InstanceIdLookup;
import dev.store.server.consul.request.ServiceReads;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.LargeHttpResponses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /v1/agent/} that show the services and checks of the caller's host. */
public final class AgentRoutes {
    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final Duration HASH_WAIT_MAX = Duration.ofMinutes(10);
    private static final int HASH_CHARACTERS = 16;

    /** The health states, from best to worst. */
    private static final List<String> STATES = List.of("passing", "warning", "critical", "maintenance");

    private final RecentOutputs outputs = new RecentOutputs();
    private final ListCache lists = new ListCache();

    public void add(ConsulRoutes routes) {
        new AgentWrites(outputs).add(routes);
        routes.get("agent/services", this::services)
                .get("agent/checks", this::checks)
                .get("agent/service/", request -> {
                    Duration wait = request.params().duration("wait");
                    Duration bounded =
                            wait == null || wait.isZero() || wait.compareTo(HASH_WAIT_MAX) > 0 ? HASH_WAIT_MAX : wait;
                    return service(request, System.nanoTime() + bounded.toNanos());
                })
                .get("agent/health/service/id/", this::healthOfId)
                .get("agent/health/service/name/", this::healthOfName);
    }

    private CompletableFuture<ConsulResponse> services(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.SERVICE);
        return list(
                request,
                () -> 0,
                (_, ownInstances) -> byId(
                        ownInstances,
                        "ID",
                        filter,
                        state -> List.of(new ConsulInstanceJson(state, request.datacenter()).agentService())));
    }

    private CompletableFuture<ConsulResponse> checks(ConsulRequest request) {
        ConsulFilter filter = ConsulFilter.of(request, FilterType.CHECK);
        return list(request, outputs::version, (permissions, ownInstances) -> {
            ResolvedInstance node = request.backend().services().node(permissions.namespace(), request.callerAddress());
            List<InstanceState> owners = ownInstances;
            if (node != null && (!ownInstances.isEmpty() || permissions.allows(READ, Instances.NODES))) {
                owners = new ConcatenatedList<>(List.of(ownInstances, List.of(node.state())));
            }
            return byId(
                    owners,
                    "CheckID",
                    filter.and(check -> !ConsulCheckJson.id(check).equals(Nodes.CHECK)),
                    state -> outputs.checks(permissions.namespace(), state));
        });
    }

    /** Responds with a list of the instances on the caller's host. */
    private CompletableFuture<ConsulResponse> list(
            ConsulRequest request,
            LongSupplier outputsVersion,
            BiFunction<ConsulPermissions, List<InstanceState>, ConsulResponse> render) {
        return request.backend()
                .requireSomeService(request)
                .thenCompose(permissions -> ServiceReads.namesAtAgent(request, permissions)
                        .thenCompose(names -> LargeHttpResponses.gather(
                                request.context(),
                                () -> lists.ofAgent(
                                        request,
                                        permissions,
                                        names,
                                        outputsVersion.getAsLong(),
                                        () -> ServiceReads.ofAgent(request, names)
                                                .thenApply(own -> render.apply(permissions, own))))));
    }

    private static ConsulResponse byId(
            List<InstanceState> instances,
            String field,
            Predicate<JsonNode> wanted,
            Function<InstanceState, List<ObjectNode>> render) {
        return ConsulResponse.json(
                ServiceReads.estimatedBytes(instances),
                () -> ConsulJson.lazyObject(Lists.transform(instances, render::apply), wanted, field));
    }

    /** An instance, and a revision up to which it is known to be current. */
    private record InstanceAtRevision(InstanceState state, long revision) {}

    private static CompletableFuture<InstanceAtRevision> read(ConsulRequest request) {
        String id = request.name("service ID");
        ConsulBackend backend = request.backend();
        return backend.requireSomeService(request)
                .thenCompose(permissions -> backend.instanceLookup(request, permissions))
                .thenCompose(lookup -> {
                    InstanceState state = lookup.service(id, READ).state();
                    return backend.requireService(
                                    request, READ, state.getInstance().getService())
                            .thenApply(allowed -> new InstanceAtRevision(state, lookup.revision()));
                });
    }

    /** With {@code ?hash=}, waits until the definition no longer has that hash. */
    private static CompletableFuture<ConsulResponse> service(ConsulRequest request, long deadlineNanos) {
        return read(request).thenCompose(found -> {
            ObjectNode json = new ConsulInstanceJson(found.state, request.datacenter()).agentService();
            String hash = Hashing.sha256()
                    .hashBytes(ConsulJson.write(json, false))
                    .toString()
                    .substring(0, HASH_CHARACTERS);
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0 || !hash.equals(request.params().text("hash"))) {
                return ConsulResponse.json(json.put("ContentHash", hash))
                        .header("x-consul-contenthash", hash)
                        .completed();
            }
            CompletableFuture<Long> changed = new CompletableFuture<>();
            var timer =
                    request.context().eventLoop().schedule(() -> changed.complete(0L), leftNanos, TimeUnit.NANOSECONDS);
            ServiceReads.changes(request, found.state.getInstance().getService())
                    .start(found.revision, changed);
            return changed.whenComplete((revision, failure) -> timer.cancel(false))
                    .thenCompose(revision -> service(request, deadlineNanos));
        });
    }

    private CompletableFuture<ConsulResponse> healthOfId(ConsulRequest request) {
        return read(request).handle((found, failure) -> {
            if (failure == null) {
                ObjectNode json = health(request, found.state);
                return withStatus(request, json, json.path("AggregatedStatus").asString());
            }
            ConsulException error = ConsulException.of(failure);
            if (error.status() != 404) {
                throw error;
            }
            ObjectNode none = ConsulJson.object().put("AggregatedStatus", "critical");
            return withStatus(
                    request,
                    none.putNull("Service").putNull("Checks"),
                    "ServiceId " + request.pathSuffix() + " not found");
        });
    }

    /**
     * Reports the health of a service's instances on the caller's host. If that host has none, as with a load balancer,
     * the instances of all hosts are reported.
     */
    private CompletableFuture<ConsulResponse> healthOfName(ConsulRequest request) {
        String name = request.name("service name");
        return ServiceReads.exactly(request, name)
                .thenCompose(found -> CompletableFuture.supplyAsync(
                        () -> healthOf(request, found.instances()),
                        ServiceReads.executorFor(request, found.instances().size())));
    }

    private ConsulResponse healthOf(ConsulRequest request, List<InstanceState> instances) {
        List<InstanceState> all = LazyLists.filter(
                instances, state -> !StoredFields.source(state.getInstance()).equals(StoredFields.CATALOG));
        List<InstanceState> own =
                LazyLists.filter(all, state -> InstanceIdLookup.isOwn(state, request.callerAddress()));
        List<InstanceState> shown = own.isEmpty() ? all : own;
        String status = shown.isEmpty()
                ? "ServiceName " + request.pathSuffix() + " Not Found"
                : worst(shown.stream().map(AgentRoutes::status));
        return withStatus(request, ConsulJson.lazyArray(shown, state -> health(request, state)), status);
    }

    private ObjectNode health(ConsulRequest request, InstanceState state) {
        List<ObjectNode> checks = new ArrayList<>(outputs.checks(ConsulBackend.namespace(request), state));
        if (state.hasNode()) {
            checks.addAll(outputs.checks(ConsulBackend.namespace(request), state.getNode()));
        }
        ObjectNode json = ConsulJson.object()
                .put("AggregatedStatus", status(state))
                .set("Service", new ConsulInstanceJson(state, request.datacenter()).agentService());
        json.putArray("Checks").addAll(checks);
        return json;
    }

    private static String status(InstanceState state) {
        return state.getInstance().getDraining() ? "maintenance" : ConsulCheckJson.statusName(state.getStatus());
    }

    private static String worst(Stream<String> states) {
        return states.max(Comparator.comparingInt(STATES::indexOf)).orElseThrow();
    }

    /**
     * Builds a health response whose HTTP status reflects the state.
     *
     * @param reason one of {@link #STATES}, or a message that says what was not found
     */
    private static ConsulResponse withStatus(ConsulRequest request, JsonNode json, String reason) {
        int status = switch (reason) {
            case "passing" -> 200;
            case "warning" -> 429;
            case "critical", "maintenance" -> 503;
            default -> 404;
        };
        boolean text = request.params().text("format").equals("text")
                || request.context().request().headers().get("accept", "").startsWith("text/plain");
        return (text ? ConsulResponse.bytes(HttpData.ofUtf8(reason)) : ConsulResponse.json(json))
                .status(status)
                .header("x-consul-reason", status == 404 ? "not found" : reason);
    }
}
