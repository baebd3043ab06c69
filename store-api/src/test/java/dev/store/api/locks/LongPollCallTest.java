package dev.store.api.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a wait for a lock survives each earlier attempt that a slow member executes late, and no other loss. */
@Timeout(60)
class LongPollCallTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONNECTION_LOST LOCK_LOST                           | granted
            OUTCOME_UNKNOWN LOCK_LOST                           | granted
            CONNECTION_LOST OUTCOME_UNKNOWN LOCK_LOST LOCK_LOST | granted
            LOCK_LOST                                           | LOCK_LOST
            NO_LEADER LOCK_LOST                                 | LOCK_LOST
            CONNECTION_LOST LOCK_LOST LOCK_LOST                 | LOCK_LOST
            CONNECTION_LOST LOCK_LOST LEASE_NOT_FOUND           | LOCK_LOST
            """)
    void eachAttemptWithAnUnknownOutcomeExplainsOneLoss(String responses, String expected) throws IOException {
        Queue<String> errors = new ConcurrentLinkedQueue<>(List.of(responses.split(" ")));
        Server member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(grantingAfter(errors))
                .build()
                .start();
        try (StoreClient store = StoreClient.builder()
                .endpoints("127.0.0.1:" + member.getPort())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            String result = new LongPollCall<>(
                            store.calls(), LocksGrpc.getLockMethod(), 60_000, _ -> LockRequest.getDefaultInstance())
                    .start()
                    .handle((_, failure) -> failure == null
                            ? "granted"
                            : GrpcErrors.fromGrpc(failure).code().name())
                    .join();

            assertThat(result).isEqualTo(expected);
            assertThat(errors).isEmpty();
        } finally {
            member.shutdownNow();
        }
    }

    private static LocksGrpc.LocksImplBase grantingAfter(Queue<String> errors) {
        return new LocksGrpc.LocksImplBase() {
            @Override
            public void lock(LockRequest request, StreamObserver<LockResponse> out) {
                String error = errors.poll();
                if (error == null) {
                    out.onNext(LockResponse.getDefaultInstance());
                    out.onCompleted();
                } else {
                    out.onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.valueOf(error), "scripted")));
                }
            }
        };
    }
}
