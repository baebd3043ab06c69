package dev.store.server.discovery;

import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.failure;
import static dev.store.server.testing.DiscoveryCalls.ids;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Registration;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.server.testing.OneNode;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the Java client canceling a registration that is still in flight to a real node. The test controls when each
 * call arrives.
 */
class LateRegistrationTest extends OneNode {
    private record Held<Q, A>(Q request, StreamObserver<A> out) {}

    /** A proxy in front of the node that holds calls until the test forwards them. */
    private static final class HoldingProxy extends DiscoveryGrpc.DiscoveryImplBase {
        private final BlockingQueue<Held<RegisterRequest, RegisterResponse>> registrations =
                new LinkedBlockingQueue<>();
        private final BlockingQueue<Held<DeregisterRequest, DeregisterResponse>> removals = new LinkedBlockingQueue<>();

        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> out) {
            registrations.add(new Held<>(request, out));
        }

        @Override
        public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> out) {
            removals.add(new Held<>(request, out));
        }
    }

    private final HoldingProxy way = new HoldingProxy();
    private Server door;
    private StoreClient client;

    @BeforeEach
    void connect() throws IOException {
        door = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(way)
                .build()
                .start();
        client = StoreClient.builder()
                .endpoints("127.0.0.1:" + door.getPort())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @AfterEach
    void leave() {
        client.close();
        door.shutdownNow();
    }

    /** A canceled registration whose outcome the client does not know, and that the node has not seen yet. */
    private RegisterRequest givenUp() throws InterruptedException {
        client.services()
                .register(Registration.of(name(), "h", "1").address("127.0.0.1"))
                .cancel(true);
        var held = way.registrations.take();
        held.out().onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.INTERNAL, "no response")));
        return held.request();
    }

    private void passRemovalOn() throws InterruptedException {
        var held = way.removals.take();
        held.out().onNext(node().discovery().deregister(held.request()));
        held.out().onCompleted();
    }

    @Test
    void registrationThatArrivesBeforeItsRemovalIsRemoved() throws InterruptedException {
        var _ = node().discovery().register(givenUp());
        assertThat(ids(every(node(), name()))).hasSize(1);

        passRemovalOn();

        assertThat(ids(every(node(), name()))).isEmpty();
    }

    @Test
    void registrationThatArrivesAfterItsRemovalIsRefused() throws InterruptedException {
        RegisterRequest late = givenUp();
        passRemovalOn();

        assertThat(failure(() -> node().discovery().register(late)).code()).isEqualTo(ErrorCode.STALE_OPERATION);
        assertThat(ids(every(node(), name()))).isEmpty();
    }
}
