package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.api.v1.WatchEventsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Operates a cluster through Store's own API. An expiry is an event that makes a heartbeat or a TTL check critical. */
sealed class StoreOperator implements Operator permits NacosOperator {
    @Override
    public void publish(Client client, ByteString content, Consumer<Long> done) {
        publishEntry(client, content, done);
    }

    private static void publishEntry(Client client, ByteString content, Consumer<Long> done) {
        ConfigPublishRequest request = ConfigPublishRequest.newBuilder()
                .setOperation(OperationId.newBuilder()
                        .setClientId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                        .setSequence(1))
                .addDrafts(ConfigDraft.newBuilder().setKey(Profile.ENTRY).setContent(content))
                .build();
        client.call(
                ConfigGrpc.getPublishMethod(),
                request,
                response -> done.accept(response.getHeader().getRevision()));
    }

    @Override
    public void status(Client client, Consumer<Long> done) {
        client.call(
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                response -> done.accept(response.getHeader().getRevision()));
    }

    @Override
    public void lastRegistration(Client client, Consumer<Long> done) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setService(Profile.LARGE_SERVICE)
                .setRead(ReadOptions.getDefaultInstance())
                .setLimit(1)
                .build();
        client.call(
                DiscoveryGrpc.getResolveMethod(), request, response -> done.accept(response.getLastChangeRevision()));
    }

    @Override
    public void expiries(Client client, Consumer<List<Expiry>> done) {
        // The event of this change marks the end of the history.
        publishEntry(
                client,
                ByteString.copyFromUtf8("end " + System.nanoTime()),
                end -> client.retry(again -> {
                    List<Expiry> found = new ArrayList<>();
                    Call history = client.open(
                            EventsGrpc.getWatchMethod(),
                            response -> {
                                for (ChangeEvent event :
                                        WatchEventsResponse.parseFrom(response).getEventsList()) {
                                    if (event.getRevision() >= end) {
                                        done.accept(List.copyOf(found));
                                    } else if (isExpiry(event)) {
                                        found.add(new Expiry(
                                                event.getRevision(),
                                                applicationId(
                                                        event.getInstance().getNode(),
                                                        event.getInstance().getId())));
                                    }
                                }
                            },
                            again);
                    history.send(WatchEventsRequest.newBuilder()
                            .setStartRevision(1)
                            .setFilter(EventFilter.newBuilder()
                                    .addAllKinds(expiryKinds())
                                    .addKinds(EventKind.EVENT_KIND_CONFIG))
                            .build());
                }));
    }

    List<EventKind> expiryKinds() {
        return List.of(EventKind.EVENT_KIND_HEALTH);
    }

    boolean isExpiry(ChangeEvent event) {
        return event.getInstance().getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
    }

    /** The {@link Profile#id} of an instance. */
    String applicationId(String node, String id) {
        return id;
    }

    /** An expiry has no event if a heartbeat revives the instance before the leader has recorded it. */
    @Override
    public void healthChanges(Client client, String service, Consumer<Map<String, Long>> done) {
        instances(
                client,
                service,
                all -> done.accept(all.stream()
                        .filter(state -> state.getSinceMs() > state.getRegisteredAtMs())
                        .collect(Collectors.toMap(
                                state -> applicationId(
                                        state.getInstance().getNode(),
                                        state.getInstance().getId()),
                                InstanceState::getSinceMs))));
    }

    static void instances(Client client, String service, Consumer<List<InstanceState>> done) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setService(service)
                .setRead(ReadOptions.getDefaultInstance())
                .setEvery(true)
                .build();
        client.call(DiscoveryGrpc.getResolveMethod(), request, response -> done.accept(response.getInstancesList()));
    }
}
