package dev.store.server.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.QueryParams;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.http.Calls;
import dev.store.server.records.KnownService;
import dev.store.server.records.Records;
import io.grpc.Channel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** What clients of Eureka do with instances, as the calls that others make. */
final class Changing {
    private final Records records;

    Changing(Records records) {
        this.records = records;
    }

    /**
     * What a request names.
     *
     * @param store makes calls in the name of the caller
     * @param id of the instance; empty for one that is being registered
     * @param services the current services of the application for which the caller has a permission
     */
    record Asked(Channel store, String application, String id, Supplier<List<KnownService>> services) {}

    CompletableFuture<?> register(Asked asked, JsonNode form) {
        Instance instance = Registration.of(form, asked.application);
        Shown before = Applications.find(asked.services.get(), instance.getId());
        return Calls.call(
                asked.store,
                DiscoveryGrpc.getRegisterMethod(),
                RegisterRequest.newBuilder()
                        .setInstance(before == null ? instance : Registration.keepOverride(instance, before.instance()))
                        .build());
    }

    CompletableFuture<?> renew(Asked asked, QueryParams params) {
        return with(asked, shown -> {
            // The client has changed since it registered.
            if (Text.isLater(params.get("lastDirtyTimestamp", ""), shown.instance(), Registration.DIRTY)) {
                throw EurekaException.notFound();
            }
            return Calls.call(
                            asked.store,
                            DiscoveryGrpc.getHeartbeatMethod(),
                            HeartbeatRequest.newBuilder().addRefs(ref(shown)).build())
                    .thenAccept(response -> {
                        if (response.getOutcomes(0) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                            throw EurekaException.notFound();
                        }
                    });
        });
    }

    CompletableFuture<?> cancel(Asked asked) {
        return with(asked, shown -> Calls.call(
                        asked.store,
                        DiscoveryGrpc.getDeregisterMethod(),
                        DeregisterRequest.newBuilder().setRef(ref(shown)).build())
                .thenAccept(response -> {
                    if (!response.getFound()) {
                        throw EurekaException.notFound();
                    }
                }));
    }

    /** @param value the status that holds from now on; empty for what the instance says itself */
    CompletableFuture<?> override(Asked asked, String value) {
        return with(asked, shown -> {
            String said = shown.instance().getMetadataOrDefault(Registration.STATUS, Status.UP.name());
            Status status = Status.of(value.isEmpty() ? said : value);
            UpdateInstanceRequest.Builder change =
                    UpdateInstanceRequest.newBuilder().setRef(ref(shown));
            if (value.isEmpty()) {
                change.addMetadataRemoved(Registration.OVERRIDE).setDraining(status == Status.OUT_OF_SERVICE);
            } else {
                change.putMetadata(Registration.OVERRIDE, status.name()).setDraining(status != Status.UP);
            }
            return Calls.call(asked.store, DiscoveryGrpc.getUpdateInstanceMethod(), change.build());
        });
    }

    CompletableFuture<?> addMetadata(Asked asked, QueryParams params) {
        return with(asked, shown -> {
            UpdateInstanceRequest.Builder change =
                    UpdateInstanceRequest.newBuilder().setRef(ref(shown));
            params.forEach((name, value) -> {
                if (!name.startsWith(Registration.OWN)) {
                    change.putMetadata(name, value);
                }
            });
            return Calls.call(asked.store, DiscoveryGrpc.getUpdateInstanceMethod(), change.build());
        });
    }

    private CompletableFuture<?> with(Asked asked, Function<Shown, CompletableFuture<?>> change) {
        Shown known = Applications.find(asked.services.get(), asked.id);
        if (known != null) {
            return change.apply(known);
        }
        // It may just have been registered at another member.
        return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(revision -> {
            Shown found = Applications.find(asked.services.get(), asked.id);
            return found == null ? CompletableFuture.failedFuture(EurekaException.notFound()) : change.apply(found);
        });
    }

    private static InstanceRef ref(Shown shown) {
        return InstanceRef.newBuilder()
                .setService(shown.instance().getService())
                .setNode(shown.instance().getNode())
                .setId(shown.instance().getId())
                .build();
    }
}
