package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.FakeSubscriptions;
import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a service watch reconnects transparently. */
@Timeout(60)
class ResumableServiceWatchTest {
    private final AtomicInteger streams = new AtomicInteger();
    private final BlockingQueue<StreamObserver<?>> open = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    /** A fake service that returns one instance, named after the number of the stream. */
    private final class NumberedStreams extends DiscoveryGrpc.DiscoveryImplBase {
        @Override
        public void watchServices(WatchServicesRequest request, StreamObserver<WatchServicesResponse> out) {
            int number = streams.incrementAndGet();
            out.onNext(WatchServicesResponse.newBuilder()
                    .setRevision(number)
                    .addInstances(InstanceState.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService("s")
                                    .setNode("h")
                                    .setId("stream " + number)))
                    .addServices(ServiceSummary.newBuilder().setService("s").setLastChangeRevision(number))
                    .setComplete(true)
                    .build());
            open.add(out);
        }
    }

    @Test
    void aWatchMovesToAnotherStreamTransparently() throws IOException, InterruptedException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new NumberedStreams()))
                .build()
                .start();
        try (StoreClient client = StoreClient.connect("127.0.0.1:" + member.getPort());
                ResumableServiceWatch watch = client.services()
                        .follow(
                                "s",
                                /* withReserve= */ false,
                                new ServiceListener() {
                                    @Override
                                    public void onUpdate(Update update) {
                                        update.changed().forEach(instance -> received.add(instance.id()));
                                    }

                                    @Override
                                    public void onInterrupted(StoreException cause) {
                                        received.add("interrupted");
                                    }
                                })) {
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("stream 1");
            open.take().onCompleted();
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("stream 2");
        } finally {
            member.shutdownNow();
        }
    }
}
