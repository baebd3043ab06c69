package dev.store.api.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.FakeSubscriptions;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how configuration subscriptions reconnect and close. */
@Timeout(60)
class ConfigSubscriberTest {
    private final BlockingQueue<ConfigSubscription> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> ended = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<ConfigSubscribeResponse>> open = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> received = new LinkedBlockingQueue<>();

    /** A fake service on which the n-th stream delivers version n. */
    private final class NumberedStreams extends ConfigGrpc.ConfigImplBase {
        private final AtomicInteger streams = new AtomicInteger();

        @Override
        public StreamObserver<ConfigSubscribeRequest> subscribe(StreamObserver<ConfigSubscribeResponse> out) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ConfigSubscribeRequest request) {
                    if (request.hasStart()) {
                        requests.add(request.getStart());
                        out.onNext(ConfigSubscribeResponse.newBuilder()
                                .addChanges(ConfigChange.newBuilder()
                                        .setEntry(ConfigEntry.newBuilder()
                                                .setKey(ConfigName.of("g/n").toKey())
                                                .setVersion(streams.incrementAndGet())))
                                .setInStep(true)
                                .build());
                        open.add(out);
                    }
                }

                @Override
                public void onError(Throwable failure) {
                    ended.add("canceled");
                }

                @Override
                public void onCompleted() {
                    out.onCompleted();
                }
            };
        }
    }

    @Test
    void aSubscriptionResumesOnAnotherStreamAfterItsKnownVersions() throws IOException, InterruptedException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new NumberedStreams()))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort());
                ConfigSubscriber subscriber = client.config()
                        .follow()
                        .start(change -> received.add(change.version().number()))) {
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo(1);
            assertThat(requests.take().getKnownCount()).isZero();

            open.take().onCompleted();

            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(requests.take().getKnownList())
                    .singleElement()
                    .satisfies(known -> assertThat(known.getVersion()).isEqualTo(1));
            subscriber.close();
            assertThat(ended.poll(30, TimeUnit.SECONDS)).isEqualTo("canceled");
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void aReconnectNamesLiveEntriesButOnlyRecentDeletions() throws IOException, InterruptedException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new NumberedStreams()))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort());
                ConfigSubscriber subscriber = client.config().follow().start(change -> {})) {
            subscriber.begun().join();
            requests.clear();
            ConfigSubscribeResponse.Builder turnover = ConfigSubscribeResponse.newBuilder()
                    .addChanges(change("g/n", 2, true))
                    .addChanges(change("g/n", 3, false));
            for (int i = 0; i < 1_000; i++) {
                turnover.addChanges(change("g/preview" + i, 1, false)).addChanges(change("g/preview" + i, 2, true));
            }
            StreamObserver<ConfigSubscribeResponse> stream = open.take();
            stream.onNext(turnover.build());
            stream.onCompleted();

            assertThat(requests.take().getKnownList())
                    .map(known -> known.getKey().getName())
                    .hasSize(1 + RecentDeletions.MAX_ENTRIES)
                    .contains("n", "preview999");
        } finally {
            member.shutdownNow();
        }
    }

    private static ConfigChange change(String name, long version, boolean deleted) {
        return ConfigChange.newBuilder()
                .setEntry(ConfigEntry.newBuilder()
                        .setKey(ConfigName.of(name).toKey())
                        .setVersion(version)
                        .setDeleted(deleted))
                .build();
    }

    /** A fake service that rejects every subscription. */
    private static final class Refusing extends ConfigGrpc.ConfigImplBase {
        @Override
        public StreamObserver<ConfigSubscribeRequest> subscribe(StreamObserver<ConfigSubscribeResponse> out) {
            out.onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.INVALID_ARGUMENT, "labels: too many")));
            return new StreamObserver<>() {
                @Override
                public void onNext(ConfigSubscribeRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    /** A listener that records the error code when the subscription closes. */
    private ConfigListener ends() {
        return new ConfigListener() {
            @Override
            public void onChange(dev.store.api.configuration.ConfigChange change) {}

            @Override
            public void onClosed(@Nullable StoreException cause) {
                ended.add(cause == null ? "closed" : cause.code().name());
            }
        };
    }

    @Test
    void listenersAddedAfterALiveConfigClosedAreStillNotified() throws IOException, InterruptedException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new Refusing()))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort());
                LiveConfig refused = client.config().follow().entry("g/n").open()) {
            refused.onChange(ends());
            assertThat(ended.poll(30, TimeUnit.SECONDS)).isEqualTo("INVALID_ARGUMENT");
            refused.onChange(ends());
            assertThat(ended.poll()).isEqualTo("INVALID_ARGUMENT");
            assertThat(refused.ready()).failsWithin(Duration.ofSeconds(30));
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void openWithATimeoutReturnsTheValuesOrFails() throws IOException, InterruptedException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new NumberedStreams()))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort())) {
            try (LiveConfig config = client.config().follow().entry("g/n").open(Duration.ofSeconds(30))) {
                assertThat(config.version("g/n")).isPresent();
            }
        } finally {
            member.shutdownNow();
        }
        try (StoreClient client = StoreClient.connect("127.0.0.1:1")) {
            assertThatThrownBy(() -> client.config().follow().entry("g/n").open(Duration.ofMillis(20)))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            error -> assertThat(error.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
        }
    }

    @Test
    void listenersAreNotifiedWhenTheApplicationClosesALiveConfig() throws InterruptedException {
        try (StoreClient client = StoreClient.connect("127.0.0.1:1")) {
            LiveConfig config = client.config().follow().entry("g/n").open();
            config.onChange(ends());

            config.close();
            config.close();

            assertThat(ended.poll(30, TimeUnit.SECONDS)).isEqualTo("closed");
            assertThat(ended).isEmpty();
        }
    }
}
