package dev.store.server.consul.catalog;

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
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.CheckTranslator;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.InstanceIdLookup;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.kernel.admission.WorkClass;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The routes below {@code /v1/agent/} that change services, checks and maintenance mode. Every member acts as the
 * Consul agent of every host.
 */
final class AgentWrites {
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final Set<String> UPDATE_FIELDS = ConsulJson.names("Status Output");

    /** Room for the note that says how much of an output was truncated. */
    private static final int TRUNCATION_NOTE_BYTES = 48;

    private final RecentOutputs outputs;

    AgentWrites(RecentOutputs outputs) {
        this.outputs = outputs;
    }

    void add(ConsulRoutes routes) {
        routes.put("agent/service/register", AgentWrites::register)
                .as(WorkClass.REGISTRATION)
                .put("agent/service/deregister/", AgentWrites::deregister)
                .as(WorkClass.ADMINISTRATION)
                .put("agent/service/maintenance/", AgentWrites::serviceMaintenance)
                .put("agent/maintenance", AgentWrites::nodeMaintenance)
                .put("agent/check/register", AgentWrites::registerCheck)
                .put("agent/check/deregister/", request -> {
                    String id = request.name("check ID");
                    return write(
                            request,
                            registrar ->
                                    registrar.removeCheck(registrar.lookup().ownerOf(id), id));
                })
                .as(WorkClass.ADMINISTRATION)
                .put("agent/check/pass/", request -> report(request, HealthStatus.HEALTH_STATUS_PASSING))
                .as(WorkClass.HEARTBEAT)
                .put("agent/check/warn/", request -> report(request, HealthStatus.HEALTH_STATUS_WARNING))
                .as(WorkClass.HEARTBEAT)
                .put("agent/check/fail/", request -> report(request, HealthStatus.HEALTH_STATUS_CRITICAL))
                .as(WorkClass.HEARTBEAT)
                .put("agent/check/update/", this::update)
                .as(WorkClass.HEARTBEAT);
    }

    /** Runs a write whose service is known only after a lookup. */
    private static CompletableFuture<ConsulResponse> write(
            ConsulRequest request, Function<ConsulRegistrar, CompletableFuture<?>> write) {
        return ConsulRegistrar.run(request, request.backend().requireSomeService(request), write)
                .thenApply(done -> ConsulResponse.empty(200));
    }

    private static CompletableFuture<ConsulResponse> write(
            ConsulRequest request, String service, Function<ConsulRegistrar, CompletableFuture<?>> write) {
        return ConsulRegistrar.run(request, request.backend().requireService(request, WRITE, service), write)
                .thenApply(done -> ConsulResponse.empty(200));
    }

    private static CompletableFuture<ConsulResponse> register(ConsulRequest request) {
        JsonNode body = ConsulJson.read(request.body());
        return write(request, ServiceDefinitionTranslator.name(body, "Name"), registrar -> {
            request.requireOwnScope(body);
            Instance definition = ServiceDefinitionTranslator.ofAgent(body, request.callerAddress());
            List<Check> checks = CheckTranslator.ofService(body, definition);
            InstanceEdit edit =
                    InstanceEdit.replacing(definition, registrar.lookup().predecessors(definition));
            checks.forEach(edit::putCheck);
            if (request.params().isTrue("replace-existing-checks")) {
                Set<String> kept = checks.stream()
                        .map(check -> StoredFields.checkId(check.getName()))
                        .collect(Collectors.toSet());
                edit.removeChecks(id -> !kept.contains(id) && !id.equals(ConsulCheckJson.maintenanceId(definition)));
            }
            return registrar.write(edit);
        });
    }

    private static CompletableFuture<ConsulResponse> deregister(ConsulRequest request) {
        String id = request.name("service ID");
        return write(
                request, registrar -> registrar.deregister(registrar.lookup().service(id, WRITE)));
    }

    private static CompletableFuture<ConsulResponse> registerCheck(ConsulRequest request) {
        JsonNode body = ConsulJson.read(request.body());
        String name = ConsulJson.text(body, "Name");
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing check name");
        }
        String service = ConsulJson.text(body, "ServiceID");
        Function<ConsulRegistrar, CompletableFuture<?>> add = registrar -> {
            request.requireOwnScope(body);
            ResolvedInstance owner =
                    service.isEmpty() ? null : registrar.lookup().service(service, WRITE);
            InstanceEdit edit = owner == null ? editOwnNode(registrar) : InstanceEdit.of(owner);
            String id = CheckTranslator.id(body, name);
            String node = owner == null ? request.callerAddress() : Instances.host(owner.registered());
            edit.putCheck(CheckTranslator.of(body, id, edit.instance()));
            return registrar.write(edit).thenCompose(done -> registrar.removeCheckElsewhere(node, id, edit.instance()));
        };
        return service.isEmpty() ? write(request, Instances.NODES, add) : write(request, add);
    }

    private static InstanceEdit editOwnNode(ConsulRegistrar registrar) {
        return registrar.editNode(CatalogNode.ofHost(registrar.lookup().host()));
    }

    private static boolean isEnabled(ConsulRequest request) {
        if (request.params().text("enable").isEmpty()) {
            throw ConsulException.badRequest("Missing value for enable");
        }
        String reason = request.params().text("reason");
        if (reason.length() > Limits.METADATA_VALUE_CHARACTERS || !ServiceDefinitionTranslator.isPrintable(reason)) {
            throw ConsulException.badRequest("reason: " + ConsulJson.quoteForError(reason) + " (expected: at most "
                    + Limits.METADATA_VALUE_CHARACTERS + " characters, none of them a control character)");
        }
        return request.params().isTrue("enable");
    }

    /** As in Consul, enabling maintenance mode again changes nothing, not even the reason. */
    private static CompletableFuture<ConsulResponse> serviceMaintenance(ConsulRequest request) {
        boolean enable = isEnabled(request);
        String id = request.name("service ID");
        String reason = request.params().text("reason");
        return write(request, registrar -> {
            Instance instance = registrar.lookup().service(id, WRITE).registered();
            if (instance.getDraining() == enable) {
                return request.backend().requireService(request, WRITE, instance.getService());
            }
            UpdateInstanceRequest.Builder change = UpdateInstanceRequest.newBuilder()
                    .setNamespace(request.namespace())
                    .setRef(Instances.ref(instance))
                    .setDraining(enable);
            if (enable && !reason.isEmpty()) {
                change.putMetadata(StoredFields.REASON, reason);
            } else {
                change.addMetadataRemoved(StoredFields.REASON);
            }
            return request.call(DiscoveryGrpc.getUpdateInstanceMethod(), change.build());
        });
    }

    private static CompletableFuture<ConsulResponse> nodeMaintenance(ConsulRequest request) {
        boolean enable = isEnabled(request);
        return write(request, Instances.NODES, registrar -> {
            InstanceEdit edit = editOwnNode(registrar);
            if (edit.instance().getDraining() == enable) {
                return CompletableFuture.completedFuture(null);
            }
            edit.setMaintenance(enable, request.params().text("reason"));
            return registrar.write(edit);
        });
    }

    private CompletableFuture<ConsulResponse> report(ConsulRequest request, HealthStatus status) {
        String id = request.name("check ID");
        return writeReport(
                request,
                id,
                status,
                registrar -> report(registrar, id, status, request.params().text("note")));
    }

    private CompletableFuture<ConsulResponse> update(ConsulRequest request) {
        JsonNode body = ConsulJson.read(request.body());
        HealthStatus status = CheckTranslator.status(ConsulJson.text(body, "Status"));
        if (status == HealthStatus.HEALTH_STATUS_UNSPECIFIED) {
            throw ConsulException.badRequest("Invalid check status: ''");
        }
        String id = request.name("check ID");
        return writeReport(request, id, status, registrar -> {
            ConsulJson.requireKnown(body, UPDATE_FIELDS);
            return report(registrar, id, status, ConsulJson.text(body, "Output"));
        });
    }

    /** Runs the write of a report. If the read before it is slow or fails, the report still counts as a heartbeat. */
    private static CompletableFuture<ConsulResponse> writeReport(
            ConsulRequest request,
            String id,
            HealthStatus status,
            Function<ConsulRegistrar, CompletableFuture<?>> write) {
        CompletableFuture<ConsulPermissions> authorized = request.backend().requireSomeService(request);
        CompletableFuture<Boolean> readInTime = new CompletableFuture<>();
        var timer = request.context().eventLoop().schedule(() -> readInTime.complete(false), 1, TimeUnit.SECONDS);
        var _ = authorized.thenAcceptBoth(readInTime, (permissions, inTime) -> {
            timer.cancel(false);
            if (!inTime) {
                request.backend().renewCheck(request, permissions, id, status);
            }
        });
        return ConsulRegistrar.run(request, authorized, registrar -> {
                    readInTime.complete(true);
                    return write.apply(registrar);
                })
                .thenApply(done -> ConsulResponse.empty(200));
    }

    private CompletableFuture<?> report(ConsulRegistrar registrar, String id, HealthStatus status, String output) {
        ConsulRequest request = registrar.request();
        ResolvedInstance owner = registrar.lookup().ownerOf(id);
        Instance instance = owner.registered();
        Check check = instance.getChecksList().stream()
                .filter(each -> each.hasReported() && each.getName().equals(StoredFields.checkName(id)))
                .findFirst()
                .orElse(null);
        // An instance registered through another interface may have heartbeats but no check. A report can then only act
        // as a heartbeat.
        boolean heartbeatOnly = instance.getTtlMs() > 0
                && status == HealthStatus.HEALTH_STATUS_PASSING
                && id.equals(CheckTranslator.defaultId(instance.getId(), 0, 1))
                && !InstanceIdLookup.defines(owner, id);
        if (check == null && !heartbeatOnly) {
            throw ConsulException.notFound("CheckID " + ConsulJson.quoteForError(id) + " does not have associated TTL");
        }
        if (check == null) {
            return heartbeat(request, instance);
        }
        UpdateCheckRequest storeRequest = UpdateCheckRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRef(Instances.ref(instance))
                .setCheck(check.getName())
                .setStatus(status)
                .setOutput(truncate(output, ConsulCheckJson.outputMax(check)))
                .build();
        boolean sharedTtl = instance.getTtlMs() > 0 && check.getReported().getTtlMs() == 0;
        // The status is written first, so that the heartbeat never revives the previous status.
        return request.call(DiscoveryGrpc.getUpdateCheckMethod(), storeRequest).thenCompose(response -> {
            outputs.reported(registrar.lookup().namespace(), owner.state(), id, storeRequest.getOutput());
            return sharedTtl ? heartbeat(request, instance) : CompletableFuture.completedFuture(null);
        });
    }

    private static CompletableFuture<HeartbeatResponse> heartbeat(ConsulRequest request, Instance instance) {
        return request.call(
                DiscoveryGrpc.getHeartbeatMethod(),
                HeartbeatRequest.newBuilder()
                        .setNamespace(request.namespace())
                        .addRefs(Instances.ref(instance))
                        .build());
    }

    private static String truncate(String output, int maxBytes) {
        ByteString bytes = ByteString.copyFromUtf8(output);
        if (bytes.size() <= maxBytes) {
            return output;
        }
        int kept = Math.min(maxBytes, Limits.CHECK_OUTPUT_BYTES - TRUNCATION_NOTE_BYTES);
        return bytes.substring(0, kept).toStringUtf8() + " ... (captured " + kept + " of " + bytes.size() + " bytes)";
    }
}
