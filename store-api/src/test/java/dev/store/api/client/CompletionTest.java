package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that futures complete even if the application's executor is blocked, and that cancellation has no side effects.
 */
@Timeout(60)
class CompletionTest {
    private final FakeStore store = new FakeStore();
    private FakeMember one;
    private FakeMember two;

    @BeforeEach
    void start() throws IOException {
        one = FakeMember.start(store, 1);
        two = FakeMember.start(store, 2);
    }

    @AfterEach
    void stop() throws InterruptedException {
        one.close();
        two.close();
    }

    private StoreClientBuilder builder() {
        return StoreClient.builder()
                .endpoints(List.of(one.endpoint(), two.endpoint()))
                .timeout(Duration.ofSeconds(20))
                .inOrder();
    }

    @Test
    void anExecutorThatRefusesLeavesNoFutureOpen() {
        Executor full = action -> {
            throw new RejectedExecutionException("full");
        };
        try (StoreClient client = builder().callbackExecutor(full).build()) {
            assertThat(client.kv().put("a", "1").join().revision()).isEqualTo(2);
        }
    }

    @Test
    void aCallBlockedOnASingleThreadExecutorCompletesAfterTheTimeout() throws Exception {
        ExecutorService single = Executors.newSingleThreadExecutor();
        try (StoreClient client = builder()
                .callbackExecutor(single)
                .timeout(Duration.ofSeconds(8))
                .build()) {
            long revision = client.kv()
                    .put("a", "1")
                    .thenApply(put -> client.kv().get("a").join().revision())
                    .get(20, TimeUnit.SECONDS);

            assertThat(revision).isEqualTo(2);
        } finally {
            single.shutdownNow();
        }
    }

    @Test
    void cancellingACallDoesNotCauseFailover() throws InterruptedException {
        try (StoreClient client = builder().build()) {
            client.kv().get("a").join();
            one.next(FakeMember.Fault.HANG, ErrorCode.INTERNAL);
            CompletableFuture<GetAnswer> hedged = client.kv().get("a");
            one.awaitRequests(2);
            hedged.cancel(true);

            for (int i = 0; i < 3; i++) {
                assertThat(client.kv().get("a").join().header().memberId()).isEqualTo(1);
            }
        }
    }

    @Test
    void closingTheClientCancelsCallsInFlight() throws InterruptedException {
        StoreClient client = builder().build();
        one.next(FakeMember.Fault.HANG, ErrorCode.INTERNAL);
        CompletableFuture<GetAnswer> get = client.kv().get("a");
        one.awaitRequests(1);

        client.close();

        assertThat(GrpcErrors.fromGrpc(catchThrowable(get::join)).code()).isEqualTo(ErrorCode.CANCELED);
    }
}
