package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the asynchronous semaphore. */
class AsyncSemaphoreTest {
    private final AsyncSemaphore semaphore = new AsyncSemaphore(1);

    @Test
    void waitersAreServedInOrderBeforeTryAcquire() {
        assertThat(semaphore.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = semaphore.acquire("b");
        CompletableFuture<Void> c = semaphore.acquire("c");

        semaphore.release("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
        assertThat(semaphore.tryAcquire("d")).isFalse();
    }

    @Test
    void aCancelledWaiterGetsNoPermit() {
        assertThat(semaphore.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = semaphore.acquire("b");

        semaphore.release("b");
        semaphore.release("a");

        assertThat(b).isCompletedExceptionally();
        assertThat(semaphore.tryAcquire("c")).isTrue();
    }

    @Test
    void releasingTwiceFreesNoOtherPermit() {
        assertThat(semaphore.tryAcquire("a")).isTrue();
        CompletableFuture<Void> b = semaphore.acquire("b");
        CompletableFuture<Void> c = semaphore.acquire("c");

        semaphore.release("a");
        semaphore.release("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
    }
}
