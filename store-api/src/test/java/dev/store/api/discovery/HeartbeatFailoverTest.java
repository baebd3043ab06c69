package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which members get the heartbeats while responses are late. */
class HeartbeatFailoverTest {
    private final List<AutoCloseable> members = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable member : members) {
            member.close();
        }
    }

    @Test
    void aConnectedMemberGetsHeartbeatsBetweenTheAttemptsAtOthers() throws Exception {
        CountDownLatch busy = new CountDownLatch(2);
        CountDownLatch healthy = new CountDownLatch(1);
        List<String> endpoints = List.of(member(busy, false), unserved(), unserved(), member(healthy, true));
        try (StoreClient client = StoreClient.builder()
                .endpoints(endpoints)
                .inOrder()
                .timeout(Duration.ofMinutes(1))
                .build()) {
            ServicesClient services = client.services();
            // Any call establishes the connection to the first member.
            services.deregister("s", "h", "0").join();
            Registration registration = Registration.of("s", "h", "1").ttl(Duration.ofSeconds(1));

            services.own().take(new RegisteredInstance(services, registration.instance()), System.nanoTime());

            assertThat(healthy.await(25, TimeUnit.SECONDS)).isTrue();
            assertThat(busy.await(25, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Starts a member that counts its heartbeat streams down, and returns its address. */
    private String member(CountDownLatch streams, boolean responds) throws IOException {
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .directExecutor()
                .addService(new DiscoveryGrpc.DiscoveryImplBase() {
                    @Override
                    public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> out) {
                        out.onNext(DeregisterResponse.getDefaultInstance());
                        out.onCompleted();
                    }

                    @Override
                    public StreamObserver<HeartbeatRequest> heartbeatStream(StreamObserver<HeartbeatResponse> out) {
                        streams.countDown();
                        return new Heartbeats(out, responds);
                    }
                })
                .build()
                .start();
        members.add(member::shutdownNow);
        return "127.0.0.1:" + member.getPort();
    }

    /** Returns the address of a member that leaves its connections waiting. */
    private String unserved() throws IOException {
        ServerSocket member = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        members.add(member);
        return "127.0.0.1:" + member.getLocalPort();
    }

    private record Heartbeats(StreamObserver<HeartbeatResponse> out, boolean responds)
            implements StreamObserver<HeartbeatRequest> {
        @Override
        public void onNext(HeartbeatRequest request) {
            if (responds) {
                out.onNext(HeartbeatResponse.newBuilder()
                        .addOutcomes(HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE)
                        .build());
            }
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    }
}
