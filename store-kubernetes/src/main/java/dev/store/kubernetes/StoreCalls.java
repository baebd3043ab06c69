package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import dev.store.api.client.Calls;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetPolicyResponse;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * The requests that the sync sends to Store. They use the client's call layer, because its public API has no conditional
 * registration. Reads are linearizable and uncached, so an outage or a lagging member never looks like a deletion.
 */
final class StoreCalls {
    private static final int PAGE_INSTANCES = 1_000;

    private final Calls calls;

    StoreCalls(Calls calls) {
        this.calls = calls;
    }

    /** Waits for a call, and throws its {@link StoreException}. */
    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw GrpcErrors.fromGrpc(requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("no longer the leader");
        }
    }

    /** Throws unless Store serves a linearizable read. */
    void probe() {
        var request = ListServicesRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .setLimit(1);
        await(calls.repeatable(
                DiscoveryGrpc.getListServicesMethod(), request.build(), ListServicesResponse::getHeader));
    }

    /** Reads a service with all its instances, whatever their health. */
    ResolveResponse service(String name) {
        var request = ResolveRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .setService(name)
                .setEvery(true)
                .setLimit(PAGE_INSTANCES);
        ResolveResponse.Builder all = ResolveResponse.newBuilder();
        while (true) {
            ResolveResponse page = await(
                    calls.repeatable(DiscoveryGrpc.getResolveMethod(), request.build(), ResolveResponse::getHeader));
            all.mergeFrom(page);
            if (!page.getMore()) {
                return all.clearMore().build();
            }
            Instance last = page.getInstances(page.getInstancesCount() - 1).getInstance();
            request.setAfter(InstanceRef.newBuilder().setNode(last.getNode()).setId(last.getId()));
        }
    }

    /** Visits the released versions of a group's entries at one revision. Canary versions are not listed. */
    void forEachEntry(String group, boolean withContent, Consumer<ConfigEntry> visitor) {
        var request = ConfigListRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRead(calls.freshness())
                .setGroup(group)
                .setWithContent(withContent);
        while (true) {
            ConfigListResponse page =
                    await(calls.repeatable(ConfigGrpc.getListMethod(), request.build(), ConfigListResponse::getHeader));
            page.getEntriesList().forEach(visitor);
            if (!page.getMore()) {
                return;
            }
            request.setAfter(page.getEntries(page.getEntriesCount() - 1).getKey());
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
        }
    }

    // A write with an unknown outcome is not repeated here: the controller compares both sides again.

    CompletableFuture<?> register(RegisterRequest.Builder request) {
        return calls.once(
                DiscoveryGrpc.getRegisterMethod(),
                request.setNamespace(calls.namespace()).build(),
                RegisterResponse::getHeader);
    }

    CompletableFuture<?> deregister(InstanceRef.Builder instance) {
        var request =
                DeregisterRequest.newBuilder().setNamespace(calls.namespace()).setRef(instance);
        return calls.once(DiscoveryGrpc.getDeregisterMethod(), request.build(), DeregisterResponse::getHeader);
    }

    CompletableFuture<?> setPolicy(String service, ServicePolicy.Builder policy) {
        var request = SetPolicyRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setService(service)
                .setPolicy(policy);
        return calls.once(DiscoveryGrpc.getSetPolicyMethod(), request.build(), SetPolicyResponse::getHeader);
    }

    CompletableFuture<?> clearPolicy(String service) {
        var request =
                SetPolicyRequest.newBuilder().setNamespace(calls.namespace()).setService(service);
        return calls.once(DiscoveryGrpc.getSetPolicyMethod(), request.build(), SetPolicyResponse::getHeader);
    }

    CompletableFuture<ConfigPublishResponse> publish(List<ConfigDraft> drafts, boolean validateOnly) {
        var request = ConfigPublishRequest.newBuilder()
                .setNamespace(calls.namespace())
                .addAllDrafts(drafts)
                .setAuthor(Ownership.MANAGER)
                .setDryRun(validateOnly);
        return calls.once(ConfigGrpc.getPublishMethod(), request.build(), ConfigPublishResponse::getHeader);
    }

    CompletableFuture<ConfigDeleteResponse> delete(ConfigEntry entry) {
        var request = ConfigDeleteRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setAuthor(Ownership.MANAGER)
                .addDeletions(
                        ConfigDeletion.newBuilder().setKey(entry.getKey()).setExpectedVersion(entry.getVersion()));
        return calls.once(ConfigGrpc.getDeleteMethod(), request.build(), ConfigDeleteResponse::getHeader);
    }

    StoreStream<?, ?> watchServices(Consumer<WatchServicesResponse> listener, Runnable interrupted) {
        var request = WatchServicesRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setAllInstances(true)
                .setLocalOnly(true);
        return new StoreStream<>(calls, DiscoveryGrpc.getWatchServicesMethod(), request.build(), listener, interrupted);
    }

    StoreStream<?, ?> watchGroup(String group, Runnable changed) {
        var request = ConfigSubscribeRequest.newBuilder()
                .setStart(ConfigSubscription.newBuilder()
                        .setNamespace(calls.namespace())
                        .addGroups(group));
        return new StoreStream<>(
                calls, ConfigGrpc.getSubscribeMethod(), request.build(), message -> changed.run(), () -> {});
    }
}
