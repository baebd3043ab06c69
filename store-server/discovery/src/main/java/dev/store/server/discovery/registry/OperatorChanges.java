package dev.store.server.discovery.registry;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeServiceRequest;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceStanding;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Plans an operator's change of a service without making it, and commits such a plan unless the service has changed since. */
public record OperatorChanges(ServiceRegistry registry) {
    /**
     * A change that has not been made yet.
     *
     * @param instance the instance that it changes; null if it deletes the service
     */
    public record Plan(
            String service,
            @Nullable LiveInstance instance,
            ServiceStanding before,
            ServiceStanding after,
            Command command) {}

    /**
     * Derives the command for a change, and the state of the service after it.
     *
     * @param revision one that the view had reached before this call
     */
    public Plan plan(Caller caller, ChangeServiceRequest request, long revision, long nowMs) {
        String service = InstanceRequests.name("service", request.getService());
        ServiceStanding before = ServiceStanding.of(registry.view(), caller.namespace(), service);
        ServiceSnapshot local = before.snapshot();
        if (request.getAction() == ChangeServiceRequest.Action.ACTION_DELETE) {
            ServiceDeletion.requireNoFailover(local);
            if (local != null && !local.instances().isEmpty()) {
                throw ServiceDeletion.conflict(service);
            }
            Command deletion =
                    ServiceDeletion.command(caller, service, revision).build();
            return new Plan(service, null, before, ServiceStanding.ABSENT, deletion);
        }
        Optional<UpdateInstanceRequest> change = update(request);
        InstanceKey key = InstanceRequests.ref(
                "instance",
                InstanceRef.newBuilder()
                        .setService(service)
                        .setNode(request.getNode())
                        .setId(request.getId())
                        .build());
        LiveInstance live = local == null ? null : local.find(key);
        if (live == null) {
            throw ServiceRegistry.instanceNotFound(key);
        }
        Optional<ServiceRegistry.InstanceUpdate> update = change.map(one -> registry.planUpdate(caller, live, one));
        // Of two operators who each drain one of the last two instances, the second must see the effect of the first. A
        // removal
        // touches the record of the service. A change of health needs no condition, because it could as well come just
        // afterwards.
        Command command = update.map(ServiceRegistry.InstanceUpdate::command)
                .orElseGet(() -> registry.removal(caller, key, live).whenPresent(key.instanceRecord()))
                .whenNonePutAfter(InstanceKey.instanceRecords(service), revision)
                .whenNotPutAfter(key.serviceRecord(), revision)
                .build();
        ByteString written = update.map(one -> one.written().toByteString()).orElse(null);
        ServiceStanding after = before.after(registry.view(), caller.namespace(), live, written, nowMs);
        return new Plan(service, live, before, after, command);
    }

    /** Empty if the request removes the instance. */
    private static Optional<UpdateInstanceRequest> update(ChangeServiceRequest request) {
        UpdateInstanceRequest.Builder update = UpdateInstanceRequest.newBuilder();
        return switch (request.getAction()) {
            case ACTION_DRAIN -> Optional.of(update.setDraining(true).build());
            case ACTION_UNDRAIN -> Optional.of(update.setDraining(false).build());
            case ACTION_SET_WEIGHT ->
                Optional.of(update.setWeight(request.getWeight()).build());
            case ACTION_RESET_WEIGHT -> Optional.of(update.setResetWeight(true).build());
            case ACTION_DEREGISTER, ACTION_DELETE -> Optional.empty();
            case ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw InstanceRequests.invalid("action", request.getAction().name(), "a change, such as ACTION_DRAIN");
        };
    }

    /** Completes with the revision of the change; empty if the plan is outdated, and nothing was changed. */
    public CompletableFuture<Optional<Long>> commit(Caller caller, Plan plan) {
        return registry.records().commitAndAwaitViews(plan.command()).thenCompose(result -> {
            if (!result.getTxn().getSucceeded()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletableFuture<?> rest = plan.instance() == null
                    ? registry.deleteOverrides(caller.namespace(), plan.service())
                    : CompletableFuture.completedFuture(false);
            return rest.thenApply(_ -> Optional.of(result.getRevision()));
        });
    }
}
