package dev.store.api.client;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionError;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/** Serves the multiplexed stream of subscriptions from fakes of the three methods that it stands for. */
public final class FakeSubscriptions extends SubscriptionsGrpc.SubscriptionsImplBase {
    private final DiscoveryGrpc.AsyncService services;
    private final TrafficGrpc.AsyncService policies;
    private final ConfigGrpc.AsyncService configuration;

    public FakeSubscriptions(DiscoveryGrpc.AsyncService services, TrafficGrpc.AsyncService policies) {
        this(services, policies, new ConfigGrpc.AsyncService() {});
    }

    public FakeSubscriptions(DiscoveryGrpc.AsyncService services) {
        this(services, new TrafficGrpc.AsyncService() {
            @Override
            public void watch(TrafficWatchRequest request, StreamObserver<TrafficWatchResponse> out) {
                out.onNext(TrafficWatchResponse.newBuilder().setInStep(true).build());
            }
        });
    }

    public FakeSubscriptions(ConfigGrpc.AsyncService configuration) {
        this(new DiscoveryGrpc.AsyncService() {}, new TrafficGrpc.AsyncService() {}, configuration);
    }

    public FakeSubscriptions(
            DiscoveryGrpc.AsyncService services,
            TrafficGrpc.AsyncService policies,
            ConfigGrpc.AsyncService configuration) {
        this.services = services;
        this.policies = policies;
        this.configuration = configuration;
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> out) {
        // Without a handler, a write to a canceled call would throw.
        ((ServerCallStreamObserver<SubscribeResponse>) out).setOnCancelHandler(() -> {});
        Map<Long, StreamObserver<ConfigSubscribeRequest>> entries = new HashMap<>();
        return new StreamObserver<>() {
            @Override
            public void onNext(SubscribeRequest request) {
                for (SubscriptionCommand command : request.getCommandsList()) {
                    long id = command.getId();
                    if (command.hasServices()) {
                        services.watchServices(
                                command.getServices(), new Updates<>(out, id, SubscriptionUpdate.Builder::setServices));
                    } else if (command.hasTraffic()) {
                        policies.watch(
                                command.getTraffic(), new Updates<>(out, id, SubscriptionUpdate.Builder::setTraffic));
                    } else if (command.hasConfig()) {
                        var in = configuration.subscribe(new Updates<>(out, id, SubscriptionUpdate.Builder::setConfig));
                        entries.put(id, in);
                        in.onNext(ConfigSubscribeRequest.newBuilder()
                                .setStart(command.getConfig())
                                .build());
                    } else if (command.hasAck()) {
                        Objects.requireNonNull(entries.get(id))
                                .onNext(ConfigSubscribeRequest.newBuilder()
                                        .setAck(command.getAck())
                                        .build());
                    }
                }
            }

            @Override
            public void onError(Throwable failure) {
                entries.values().forEach(in -> in.onError(failure));
            }

            @Override
            public void onCompleted() {}
        };
    }

    /** The responses of one subscription. */
    private record Updates<R>(
            StreamObserver<SubscribeResponse> out,
            long id,
            BiFunction<SubscriptionUpdate.Builder, R, SubscriptionUpdate.Builder> field)
            implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            send(field.apply(SubscriptionUpdate.newBuilder(), response));
        }

        @Override
        public void onError(Throwable failure) {
            StoreException error = GrpcErrors.fromGrpc(failure);
            send(SubscriptionUpdate.newBuilder()
                    .setError(SubscriptionError.newBuilder()
                            .setReason(error.code().name())
                            .setMessage(String.valueOf(error.getMessage()))));
        }

        @Override
        public void onCompleted() {
            synchronized (out) {
                out.onCompleted();
            }
        }

        private void send(SubscriptionUpdate.Builder update) {
            synchronized (out) {
                out.onNext(SubscribeResponse.newBuilder()
                        .addUpdates(update.setId(id))
                        .build());
            }
        }
    }
}
