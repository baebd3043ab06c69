package dev.store.server.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.consul.Shown.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@code /v1/agent/}: what callers would ask of the agent of their host, which is every member for all. */
final class AgentRoutes {
    private static final int MAX_REASON = 1_024;

    private final Places places = new Places();

    void add(ConsulRoutes routes) {
        routes.put("agent/service/register", this::register)
                .put("agent/service/deregister/", this::deregister)
                .put("agent/service/maintenance/", this::maintenance)
                .get("agent/services", ask -> own(ask, AgentRoutes::services))
                .get("agent/checks", ask -> own(ask, AgentRoutes::checks))
                .get("agent/service/", ask -> places.read(ask, ask.name("service ID"), ref -> state(ask, ref))
                        .thenApply(state -> Answer.json(new Shown(state).service())))
                .get("agent/health/service/id/", ask -> places.read(ask, ask.name("service ID"), ref -> state(ask, ref))
                        .thenApply(state -> health(ask, List.of(state))))
                .get("agent/health/service/name/", this::healthOfName)
                .put("agent/check/register", this::registerCheck)
                .put("agent/check/deregister/", this::deregisterCheck)
                .put("agent/check/pass/", ask -> report(ask, HealthStatus.HEALTH_STATUS_PASSING, note(ask)))
                .put("agent/check/warn/", ask -> report(ask, HealthStatus.HEALTH_STATUS_WARNING, note(ask)))
                .put("agent/check/fail/", ask -> report(ask, HealthStatus.HEALTH_STATUS_CRITICAL, note(ask)))
                .put("agent/check/update/", ask -> {
                    JsonNode body = Json.read(ask.body());
                    HealthStatus status = CheckForm.initial(Json.text(body, "Status"));
                    if (status == HealthStatus.HEALTH_STATUS_UNSPECIFIED) {
                        throw ConsulException.badRequest("Invalid check status: ''");
                    }
                    return report(ask, status, Json.text(body, "Output"));
                });
    }

    private static String note(Ask ask) {
        return ask.params().text("note");
    }

    private CompletableFuture<Answer> register(Ask ask) {
        return register(ask, Registration.of(Json.read(ask.body()), "Name", "", ask.from(), List.of()));
    }

    private CompletableFuture<Answer> register(Ask ask, Instance instance) {
        return ask.call(
                        DiscoveryGrpc.getRegisterMethod(),
                        RegisterRequest.newBuilder()
                                .setNamespace(ask.namespace())
                                .setInstance(instance)
                                .build())
                .thenApply(response -> {
                    places.registered(ask, instance, response.getHeader().getRevision());
                    return Answer.empty(200);
                });
    }

    private CompletableFuture<Answer> deregister(Ask ask) {
        return places.service(ask, ask.name("service ID"), ref -> ask.call(
                                DiscoveryGrpc.getDeregisterMethod(),
                                DeregisterRequest.newBuilder()
                                        .setNamespace(ask.namespace())
                                        .setRef(ref)
                                        .build())
                        .thenApply(response -> {
                            if (!response.getFound()) {
                                throw Places.gone(ref);
                            }
                            return response;
                        }))
                .thenApply(done -> Answer.empty(200));
    }

    private CompletableFuture<Answer> maintenance(Ask ask) {
        if (ask.params().text("enable").isEmpty()) {
            throw ConsulException.badRequest("Missing value for enable");
        }
        boolean enable = ask.params().isTrue("enable");
        String reason = ask.params().text("reason");
        if (reason.length() > MAX_REASON) {
            throw ConsulException.badRequest("reason: too long (expected: at most " + MAX_REASON + " characters)");
        }
        return places.service(ask, ask.name("service ID"), ref -> {
                    UpdateInstanceRequest.Builder change = UpdateInstanceRequest.newBuilder()
                            .setNamespace(ask.namespace())
                            .setRef(ref)
                            .setDraining(enable);
                    if (enable && !reason.isEmpty()) {
                        change.putMetadata(Shown.REASON, reason);
                    } else {
                        change.addMetadataRemoved(Shown.REASON);
                    }
                    return ask.call(DiscoveryGrpc.getUpdateInstanceMethod(), change.build());
                })
                .thenApply(done -> Answer.empty(200));
    }

    /** Takes the report of a check, which is a sign of life too. */
    private CompletableFuture<Answer> report(Ask ask, HealthStatus status, String output) {
        String check = ask.name("check ID");
        return places.check(
                        ask, check, ref -> beat(ask, ref).thenCompose(alive -> said(ask, ref, check, status, output)))
                .thenApply(done -> Answer.empty(200));
    }

    private static CompletableFuture<?> beat(Ask ask, InstanceRef ref) {
        HeartbeatRequest beat = HeartbeatRequest.newBuilder()
                .setNamespace(ask.namespace())
                .addRefs(ref)
                .build();
        return ask.call(DiscoveryGrpc.getHeartbeatMethod(), beat).thenApply(response -> {
            if (response.getOutcomes(0) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                throw Places.gone(ref);
            }
            return response;
        });
    }

    private static CompletableFuture<?> said(
            Ask ask, InstanceRef ref, String check, HealthStatus status, String output) {
        return ask.call(
                        DiscoveryGrpc.getUpdateCheckMethod(),
                        UpdateCheckRequest.newBuilder()
                                .setNamespace(ask.namespace())
                                .setRef(ref)
                                .setCheck(check)
                                .setStatus(status)
                                .setOutput(output)
                                .build())
                .handle((done, failure) -> {
                    // An instance that was registered elsewhere has signs of life only.
                    if (failure != null
                            && !(status == HealthStatus.HEALTH_STATUS_PASSING && Places.isWithoutCheck(failure))) {
                        throw ConsulException.of(failure);
                    }
                    return status;
                });
    }

    private static CompletableFuture<InstanceState> state(Ask ask, InstanceRef ref) {
        return ServiceReads.one(ask, ref.getService()).thenApply(found -> among(found.instances(), ref));
    }

    private static InstanceState among(List<InstanceState> instances, InstanceRef ref) {
        return instances.stream()
                .filter(state -> Places.ref(state.getInstance()).equals(ref))
                .findFirst()
                .orElseThrow(() -> Places.gone(ref));
    }

    /** Registers a check of a service that is there; nodes have none of their own. */
    private CompletableFuture<Answer> registerCheck(Ask ask) {
        JsonNode check = Json.read(ask.body());
        String service = Json.text(check, "ServiceID");
        if (service.isEmpty()) {
            throw ConsulException.badRequest("Missing ServiceID: checks belong to services here");
        }
        String name = Json.text(check, "Name");
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing check name");
        }
        ObjectNode named = check.deepCopy();
        if (Json.text(check, "CheckID").isEmpty() && Json.text(check, "ID").isEmpty()) {
            named.put("CheckID", name);
        }
        return places.service(
                ask,
                service,
                ref -> change(ask, ref, instance -> {
                    Instance.Builder added = Instance.newBuilder().setId(instance.getId());
                    Instance.Builder changed = instance.toBuilder();
                    CheckForm.add(
                            added.setAddress(instance.getAddress()).addAllPorts(instance.getPortsList()), named, 0, 1);
                    changed.clearChecks();
                    instance.getChecksList().stream()
                            .filter(other ->
                                    !other.getName().equals(added.getChecks(0).getName()))
                            .forEach(changed::addChecks);
                    return changed.clearPorts()
                            .addAllPorts(added.getPortsList())
                            .addChecks(added.getChecks(0))
                            .setTtlMs(Math.max(instance.getTtlMs(), added.getTtlMs()))
                            .build();
                }));
    }

    private CompletableFuture<Answer> deregisterCheck(Ask ask) {
        String check = ask.name("check ID");
        return places.check(
                ask,
                check,
                ref -> change(ask, ref, instance -> {
                    Instance.Builder changed = instance.toBuilder().clearChecks();
                    instance.getChecksList().stream()
                            .filter(other -> !other.getName().equals(check))
                            .forEach(changed::addChecks);
                    boolean reported = changed.getChecksList().stream().anyMatch(other -> other.hasReported());
                    return changed.setTtlMs(reported ? instance.getTtlMs() : 0).build();
                }));
    }

    private CompletableFuture<Answer> change(Ask ask, InstanceRef ref, UnaryOperator<Instance> change) {
        // The instance is not returned, so the permission to write it is enough. Registering checks that permission.
        return ask.backend()
                .instances(ask, ref.getService())
                .thenCompose(instances ->
                        register(ask, change.apply(among(instances, ref).getInstance())));
    }

    /** What was registered from the address of the caller, or runs there. */
    private static CompletableFuture<Answer> own(Ask ask, Function<List<Shown>, ObjectNode> form) {
        Filter filter = Filter.of(ask);
        CompletableFuture<ServiceReads.Found> readable = ask.backend()
                .requireSomeService(ask)
                .thenCompose(permissions -> ServiceReads.some(
                        ask,
                        ask.read(),
                        permissions,
                        service -> permissions.allows(AccessAction.ACCESS_ACTION_READ, service)));
        return readable.thenApply(found -> {
            List<Shown> own = new ArrayList<>();
            for (InstanceState state : found.instances()) {
                if (state.getFromAddress().equals(ask.from())
                        || state.getInstance().getNode().equals(ask.from())) {
                    own.add(new Shown(state));
                }
            }
            ObjectNode all = form.apply(own);
            ObjectNode wanted = Json.object();
            all.properties().stream()
                    .filter(field -> filter.test(field.getValue()))
                    .forEach(field -> wanted.set(field.getKey(), field.getValue()));
            return Answer.json(wanted);
        });
    }

    private static ObjectNode services(List<Shown> own) {
        ObjectNode json = Json.object();
        own.forEach(shown -> json.set(shown.id(), shown.service()));
        return json;
    }

    private static ObjectNode checks(List<Shown> own) {
        ObjectNode json = Json.object();
        for (Shown shown : own) {
            for (Verdict verdict : shown.verdicts()) {
                json.set(verdict.id(), shown.check(verdict));
            }
        }
        return json;
    }

    private CompletableFuture<Answer> healthOfName(Ask ask) {
        String name = ask.name("service name");
        return ServiceReads.one(ask, name).thenApply(found -> {
            if (found.instances().isEmpty()) {
                throw ConsulException.notFound("ServiceName " + Json.shown(name) + " not found");
            }
            return health(ask, found.instances());
        });
    }

    /** The status of the answer says how the worst of them is. */
    private static Answer health(Ask ask, List<InstanceState> states) {
        HealthStatus worst = HealthStatus.HEALTH_STATUS_PASSING;
        List<ObjectNode> list = new ArrayList<>();
        for (InstanceState state : states) {
            Shown shown = new Shown(state);
            worst = shown.status().getNumber() > worst.getNumber() ? shown.status() : worst;
            ObjectNode json = Json.object().put("AggregatedStatus", Shown.word(shown.status()));
            json.set("Service", shown.service());
            json.set("Checks", shown.checks());
            list.add(json);
        }
        int status =
                switch (worst) {
                    case HEALTH_STATUS_PASSING -> 200;
                    case HEALTH_STATUS_WARNING -> 429;
                    default -> 503;
                };
        boolean one = ask.rest().isEmpty() || ask.context().path().contains("/service/id/");
        return Answer.json(one ? list.get(0) : Json.array().addAll(list)).status(status);
    }
}
