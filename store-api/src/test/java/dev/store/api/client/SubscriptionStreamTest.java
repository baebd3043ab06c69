package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the client reacts when a member refuses a subscription inside the shared stream. */
@Timeout(60)
class SubscriptionStreamTest {
    /** Refuses a number of subscriptions, and then serves an empty service. */
    private static Server member(int refusals) throws IOException {
        AtomicInteger left = new AtomicInteger(refusals);
        return Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new SubscriptionsGrpc.SubscriptionsImplBase() {
                    @Override
                    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> out) {
                        return new StreamObserver<>() {
                            @Override
                            public void onNext(SubscribeRequest request) {
                                SubscriptionUpdate.Builder update = SubscriptionUpdate.newBuilder()
                                        .setId(request.getCommands(0).getId());
                                if (left.getAndDecrement() > 0) {
                                    update.getErrorBuilder().setReason("OVERLOADED");
                                } else {
                                    update.getServicesBuilder().setComplete(true);
                                }
                                out.onNext(SubscribeResponse.newBuilder()
                                        .addUpdates(update)
                                        .build());
                            }

                            @Override
                            public void onError(Throwable failure) {}

                            @Override
                            public void onCompleted() {}
                        };
                    }
                })
                .build()
                .start();
    }

    @Test
    void aRefusedSubscriptionKeepsTryingTheOtherMembers() throws Exception {
        Server full = member(Integer.MAX_VALUE);
        Server recovering = member(2);
        CompletableFuture<String> loaded = new CompletableFuture<>();
        try (StoreClient client =
                        StoreClient.connect("127.0.0.1:" + full.getPort() + ",127.0.0.1:" + recovering.getPort());
                var watch = client.services()
                        .watch("web", update -> loaded.complete(update.state().service()))) {
            assertThat(loaded.get()).isEqualTo("web");
        } finally {
            full.shutdownNow();
            recovering.shutdownNow();
        }
    }

    @Test
    void aRequestThatIsTooLargeForTheMemberFailsNoOtherSubscription() throws Exception {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .maxInboundMessageSize(64 << 10)
                .addService(new FakeSubscriptions(new DiscoveryGrpc.AsyncService() {
                    @Override
                    public void watchServices(WatchServicesRequest request, StreamObserver<WatchServicesResponse> out) {
                        out.onNext(WatchServicesResponse.getDefaultInstance());
                    }
                }))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort())) {
            CompletableFuture<Boolean> small = subscribe(client, "web");
            CompletableFuture<Boolean> large = subscribe(client, "x".repeat(100_000));

            assertThat(large.get()).isFalse();
            assertThat(small.get()).isTrue();
        } finally {
            member.shutdownNow();
        }
    }

    /** Completes with whether a message has arrived before the end. */
    private static CompletableFuture<Boolean> subscribe(StoreClient client, String service) {
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        var _ = client.calls()
                .subscribe(
                        WatchServicesRequest.newBuilder().setService(service).build(),
                        new Calls.StreamListener<WatchServicesResponse>() {
                            @Override
                            public void onMessage(WatchServicesResponse message) {
                                served.complete(true);
                            }

                            @Override
                            public void onEnd(@Nullable StoreException error) {
                                served.complete(false);
                            }
                        });
        return served;
    }
}
