package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when the heartbeats of a new instance begin. */
class FirstHeartbeatTest {
    @Test
    void aSlowRegistrationIsFollowedByAHeartbeatAtOnce() throws Exception {
        CompletableFuture<Boolean> heartbeat = new CompletableFuture<>();
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new DiscoveryGrpc.DiscoveryImplBase() {
                    @Override
                    public StreamObserver<HeartbeatRequest> heartbeatStream(StreamObserver<HeartbeatResponse> out) {
                        heartbeat.complete(true);
                        return super.heartbeatStream(out);
                    }
                })
                .build()
                .start();
        try (StoreClient client =
                StoreClient.builder().endpoints("127.0.0.1:" + member.getPort()).build()) {
            ServicesClient services = client.services();
            Registration registration = Registration.of("s", "h", "1").ttl(Duration.ofSeconds(90));
            RegisteredInstance instance = new RegisteredInstance(services, registration.instance());
            services.own()
                    .take(instance, System.nanoTime() - Duration.ofSeconds(80).toNanos());
            assertThat(heartbeat).succeedsWithin(Duration.ofSeconds(25));
        } finally {
            member.shutdownNow();
        }
    }
}
