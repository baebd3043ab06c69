package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.Check;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.Instance;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.KnownInstance;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The routes below {@code /v1/agent/} that change services, checks and maintenance mode. Every member acts as the
 * Consul agent of every host.
 */
final class AgentWrites {
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final Set<String> UPDATE_FIELDS = Json.names("Status Output");

    /** Room for the note that says how much of an output was truncated. */
    private static final int CUT_NOTE_BYTES = 48;

    private final RecentOutputs outputs;

    AgentWrites(RecentOutputs outputs) {
        this.outputs = outputs;
    }

    void add(ConsulRoutes routes) {
        routes.put("agent/service/register", AgentWrites::register)
                .put("agent/service/deregister/", AgentWrites::deregister)
                .put("agent/service/maintenance/", AgentWrites::serviceMaintenance)
                .put("agent/maintenance", AgentWrites::nodeMaintenance)
                .put("agent/check/register", AgentWrites::registerCheck)
                .put("agent/check/deregister/", ask -> {
                    String id = ask.name("check ID");
                    return write(
                            ask,
                            registrar ->
                                    registrar.removeCheck(registrar.places().ownerOf(id), id));
                })
                .put("agent/check/pass/", ask -> report(ask, HealthStatus.HEALTH_STATUS_PASSING))
                .put("agent/check/warn/", ask -> report(ask, HealthStatus.HEALTH_STATUS_WARNING))
                .put("agent/check/fail/", ask -> report(ask, HealthStatus.HEALTH_STATUS_CRITICAL))
                .put("agent/check/update/", this::update);
    }

    /** Runs a write whose service is known only after a lookup. */
    private static CompletableFuture<Answer> write(Ask ask, Function<Registrar, CompletableFuture<?>> write) {
        return Registrar.run(ask, ask.backend().requireSomeService(ask), write).thenApply(done -> Answer.empty(200));
    }

    private static CompletableFuture<Answer> write(
            Ask ask, String service, Function<Registrar, CompletableFuture<?>> write) {
        return Registrar.run(ask, ask.backend().requireService(ask, WRITE, service), write)
                .thenApply(done -> Answer.empty(200));
    }

    private static CompletableFuture<Answer> register(Ask ask) {
        JsonNode body = Json.read(ask.body());
        return write(ask, Registration.name(body, "Name"), registrar -> {
            ask.requireOwnScope(body);
            Instance definition = Registration.ofAgent(body, ask.from());
            List<Check> checks = CheckForm.ofService(body, definition);
            InstanceEdit edit =
                    InstanceEdit.replacing(definition, registrar.places().predecessors(definition));
            checks.forEach(edit::putCheck);
            if (ask.params().isTrue("replace-existing-checks")) {
                Set<String> kept = checks.stream()
                        .map(check -> StoredFields.checkId(check.getName()))
                        .collect(Collectors.toSet());
                edit.removeChecks(id -> !kept.contains(id) && !id.equals(ShownChecks.maintenanceId(definition)));
            }
            return registrar.write(edit);
        });
    }

    private static CompletableFuture<Answer> deregister(Ask ask) {
        String id = ask.name("service ID");
        return write(ask, registrar -> {
            Places places = registrar.places();
            KnownInstance found = places.service(id, WRITE);
            if (Places.isOwn(found.state(), ask.from())) {
                places.departed().add(places.namespace(), ask.from(), id);
            }
            return registrar.deregister(found);
        });
    }

    private static CompletableFuture<Answer> registerCheck(Ask ask) {
        JsonNode body = Json.read(ask.body());
        String name = Json.text(body, "Name");
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing check name");
        }
        String service = Json.text(body, "ServiceID");
        Function<Registrar, CompletableFuture<?>> add = registrar -> {
            ask.requireOwnScope(body);
            KnownInstance owner = service.isEmpty() ? null : registrar.places().service(service, WRITE);
            InstanceEdit edit = owner == null ? editOwnNode(registrar) : InstanceEdit.of(owner);
            String id = CheckForm.id(body, name);
            String node = owner == null ? ask.from() : Instances.host(owner.registered());
            edit.putCheck(CheckForm.of(body, id, edit.instance()));
            return registrar.write(edit).thenCompose(done -> registrar.removeCheckElsewhere(node, id, edit.instance()));
        };
        return service.isEmpty() ? write(ask, Instances.NODES, add) : write(ask, add);
    }

    private static InstanceEdit editOwnNode(Registrar registrar) {
        return registrar.editNode(CatalogNode.ofHost(registrar.places().host()));
    }

    private static boolean isEnabled(Ask ask) {
        if (ask.params().text("enable").isEmpty()) {
            throw ConsulException.badRequest("Missing value for enable");
        }
        String reason = ask.params().text("reason");
        if (reason.length() > Limits.METADATA_VALUE_CHARACTERS || !Registration.isPrintable(reason)) {
            throw ConsulException.badRequest("reason: " + Json.shown(reason) + " (expected: at most "
                    + Limits.METADATA_VALUE_CHARACTERS + " characters, none of them a control character)");
        }
        return ask.params().isTrue("enable");
    }

    /** As in Consul, enabling maintenance mode again changes nothing, not even the reason. */
    private static CompletableFuture<Answer> serviceMaintenance(Ask ask) {
        boolean enable = isEnabled(ask);
        String id = ask.name("service ID");
        String reason = ask.params().text("reason");
        return write(ask, registrar -> {
            Instance instance = registrar.places().service(id, WRITE).registered();
            if (instance.getDraining() == enable) {
                return ask.backend().requireService(ask, WRITE, instance.getService());
            }
            UpdateInstanceRequest.Builder change = UpdateInstanceRequest.newBuilder()
                    .setNamespace(ask.namespace())
                    .setRef(Instances.ref(instance))
                    .setDraining(enable);
            if (enable && !reason.isEmpty()) {
                change.putMetadata(StoredFields.REASON, reason);
            } else {
                change.addMetadataRemoved(StoredFields.REASON);
            }
            return ask.call(DiscoveryGrpc.getUpdateInstanceMethod(), change.build());
        });
    }

    private static CompletableFuture<Answer> nodeMaintenance(Ask ask) {
        boolean enable = isEnabled(ask);
        return write(ask, Instances.NODES, registrar -> {
            InstanceEdit edit = editOwnNode(registrar);
            if (edit.instance().getDraining() == enable) {
                return CompletableFuture.completedFuture(null);
            }
            edit.maintain(enable, ask.params().text("reason"));
            return registrar.write(edit);
        });
    }

    private CompletableFuture<Answer> report(Ask ask, HealthStatus status) {
        String id = ask.name("check ID");
        return write(
                ask, registrar -> report(registrar, id, status, ask.params().text("note")));
    }

    private CompletableFuture<Answer> update(Ask ask) {
        JsonNode body = Json.read(ask.body());
        HealthStatus status = CheckForm.status(Json.text(body, "Status"));
        if (status == HealthStatus.HEALTH_STATUS_UNSPECIFIED) {
            throw ConsulException.badRequest("Invalid check status: ''");
        }
        String id = ask.name("check ID");
        return write(ask, registrar -> {
            Json.requireKnown(body, UPDATE_FIELDS);
            return report(registrar, id, status, Json.text(body, "Output"));
        });
    }

    private CompletableFuture<?> report(Registrar registrar, String id, HealthStatus status, String output) {
        Ask ask = registrar.ask();
        KnownInstance owner = registrar.places().ownerOf(id);
        Instance instance = owner.registered();
        Check check = instance.getChecksList().stream()
                .filter(each -> each.hasReported() && each.getName().equals(StoredFields.checkName(id)))
                .findFirst()
                .orElse(null);
        // An instance registered through another interface may have heartbeats but no check. A report can then only act
        // as a heartbeat.
        boolean heartbeatOnly = instance.getTtlMs() > 0
                && status == HealthStatus.HEALTH_STATUS_PASSING
                && id.equals(CheckForm.defaultId(instance.getId(), 0, 1))
                && !Places.defines(owner, id);
        if (check == null && !heartbeatOnly) {
            throw ConsulException.notFound("CheckID " + Json.shown(id) + " does not have associated TTL");
        }
        if (check == null) {
            return heartbeat(ask, instance);
        }
        UpdateCheckRequest request = UpdateCheckRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRef(Instances.ref(instance))
                .setCheck(check.getName())
                .setStatus(status)
                .setOutput(cut(output, ShownChecks.outputMax(check)))
                .build();
        boolean sharedTtl = instance.getTtlMs() > 0 && check.getReported().getTtlMs() == 0;
        // The status is written first, so that the heartbeat never revives the previous status.
        return ask.call(DiscoveryGrpc.getUpdateCheckMethod(), request).thenCompose(response -> {
            outputs.reported(registrar.places().namespace(), owner.state(), id, request.getOutput());
            return sharedTtl ? heartbeat(ask, instance) : CompletableFuture.completedFuture(null);
        });
    }

    private static CompletableFuture<HeartbeatResponse> heartbeat(Ask ask, Instance instance) {
        return ask.call(
                DiscoveryGrpc.getHeartbeatMethod(),
                HeartbeatRequest.newBuilder()
                        .setNamespace(ask.namespace())
                        .addRefs(Instances.ref(instance))
                        .build());
    }

    private static String cut(String output, int maxBytes) {
        ByteString bytes = ByteString.copyFromUtf8(output);
        if (bytes.size() <= maxBytes) {
            return output;
        }
        int kept = Math.min(maxBytes, Limits.CHECK_OUTPUT_BYTES - CUT_NOTE_BYTES);
        return bytes.substring(0, kept).toStringUtf8() + " ... (captured " + kept + " of " + bytes.size() + " bytes)";
    }
}
