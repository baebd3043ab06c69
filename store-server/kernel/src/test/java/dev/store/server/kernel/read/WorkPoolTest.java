package dev.store.server.kernel.read;

import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.internal.WorkBudget;
import dev.store.raft.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that long computations delay neither reads nor other namespaces, and that they stop. */
@Timeout(30)
class WorkPoolTest {
    private static final Caller BUSY = Caller.job("test").in("busy");

    private static int endless() {
        while (true) {
            WorkBudget.spend(1_000);
            Thread.onSpinWait();
        }
    }

    @Test
    void aNamespaceWithEndlessWorkDelaysOnlyItselfUntilItsCallerHasGone() {
        AtomicBoolean gone = new AtomicBoolean();
        try (ReadPool pool = new ReadPool(1, 2)) {
            CompletableFuture<Integer> first = pool.work().submit(BUSY.until(gone::get), WorkPoolTest::endless);
            CompletableFuture<Integer> second = pool.work().submit(BUSY.until(gone::get), WorkPoolTest::endless);
            CompletableFuture<Integer> third = pool.work().submit(BUSY, () -> 3);

            refused(ErrorCode.OVERLOADED, pool.work().submit(BUSY, () -> 0)::join);
            CompletableFuture<Integer> stream = pool.work().submitForStream(BUSY, () -> 4);
            assertThat(pool.submit(() -> 1).join()).isEqualTo(1);
            assertThat(pool.work().submit(BUSY.in("other"), () -> 2).join()).isEqualTo(2);
            assertThat(third).isNotDone();

            gone.set(true);
            refused(ErrorCode.CANCELED, first::join);
            refused(ErrorCode.CANCELED, second::join);
            assertThat(third.join() + stream.join()).isEqualTo(7);
        }
    }

    @Test
    void cancellingTheFutureStopsTheWork() {
        try (WorkPool pool = new WorkPool("test-work", 1, 1)) {
            pool.submit(BUSY, WorkPoolTest::endless).cancel(false);

            assertThat(pool.submit(BUSY, () -> 1).join()).isEqualTo(1);
        }
    }

    @Test
    void closingFailsRunningAndQueuedWorkWithAnErrorThatClientsRetry() {
        WorkPool pool = new WorkPool("test-work", 1, 1);
        CompletableFuture<Integer> running = pool.submit(BUSY, WorkPoolTest::endless);
        CompletableFuture<Integer> queued = pool.submit(BUSY, WorkPoolTest::endless);

        pool.close();

        refused(ErrorCode.NOT_READY, running::join);
        refused(ErrorCode.NOT_READY, queued::join);
    }
}
