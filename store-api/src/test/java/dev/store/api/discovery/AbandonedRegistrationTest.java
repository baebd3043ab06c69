package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the rollback of a registration that its caller has abandoned. */
@Timeout(60)
class AbandonedRegistrationTest {
    /** A fake service that lets the test respond to registrations, and finds nothing to deregister. */
    private static final class Slow extends DiscoveryGrpc.DiscoveryImplBase {
        private final BlockingQueue<Waiting> registrations = new LinkedBlockingQueue<>();
        private final BlockingQueue<OperationId> removals = new LinkedBlockingQueue<>();

        record Waiting(long sequence, StreamObserver<RegisterResponse> out) {
            void fail(ErrorCode code) {
                out.onError(GrpcErrors.toGrpc(new StoreException(code, "service: s")));
            }
        }

        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> out) {
            registrations.add(new Waiting(request.getOperation().getSequence(), out));
        }

        @Override
        public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> out) {
            removals.add(request.getOperation());
            out.onNext(DeregisterResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    private final Slow slow = new Slow();
    private Server member;
    private StoreClient client;

    @BeforeEach
    void start() throws IOException {
        member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(slow)
                .build()
                .start();
        client = StoreClient.builder()
                .endpoints("127.0.0.1:" + member.getPort())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        member.shutdownNow();
    }

    private CompletableFuture<?> register(String id) {
        return client.services().register(Registration.of("s", "h", id).address("127.0.0.1"));
    }

    @Test
    void aRejectedRegistrationIsNotRolledBack() throws InterruptedException {
        ServicesClient services = client.services();
        register("1").cancel(true);
        CompletableFuture<Boolean> next = services.deregister("s", "h", "1");
        slow.registrations.take().fail(ErrorCode.PERMISSION_DENIED);

        // Calls for one instance are serialized, so any rollback of the rejected one precedes the second.
        assertThat(next.join()).isFalse();
        assertThat(services.deregister("s", "h", "1").join()).isFalse();
        assertThat(slow.removals).hasSize(2);
    }

    @Test
    void aRegistrationInFlightIsRemovedAfterItsNumberIsAcknowledged() throws Exception {
        var _ = register("older");
        Slow.Waiting older = slow.registrations.take();
        register("1").cancel(true);
        Slow.Waiting givenUp = slow.registrations.take();
        givenUp.fail(ErrorCode.INTERNAL);

        for (int i = 0; i < 3; i++) {
            assertThat(slow.removals.take().getAcknowledgedBelow()).isLessThan(givenUp.sequence());
        }
        older.fail(ErrorCode.PERMISSION_DENIED);
        OperationId settling = slow.removals.take();
        while (settling.getAcknowledgedBelow() <= givenUp.sequence()) {
            settling = slow.removals.take();
        }

        assertThat(slow.removals.take().getSequence()).isGreaterThan(settling.getSequence());
    }
}
