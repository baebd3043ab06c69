package dev.store.server.core.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the asynchronous semaphore. */
class AsyncSemaphoreTest {
    private final AsyncSemaphore turns = new AsyncSemaphore(1);

    @Test
    void waitersAreServedInOrderBeforeTryAcquire() {
        assertThat(turns.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = turns.acquire("b");
        CompletableFuture<Void> c = turns.acquire("c");

        turns.release("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
        assertThat(turns.tryAcquire("d")).isFalse();
    }

    @Test
    void aCancelledWaiterGetsNoPermit() {
        assertThat(turns.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = turns.acquire("b");

        turns.release("b");
        turns.release("a");

        assertThat(b).isCompletedExceptionally();
        assertThat(turns.tryAcquire("c")).isTrue();
    }

    @Test
    void releasingTwiceFreesNoOtherPermit() {
        assertThat(turns.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = turns.acquire("b");
        CompletableFuture<Void> c = turns.acquire("c");

        turns.release("a");
        turns.release("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
    }
}
