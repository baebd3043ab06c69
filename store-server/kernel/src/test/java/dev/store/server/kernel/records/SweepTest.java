package dev.store.server.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@link Sweep}. */
class SweepTest {
    @Test
    void aRunStartsOnlyAfterThePreviousOneHasEndedOrFailed() {
        List<CompletableFuture<?>> runs = new ArrayList<>();
        Sweep sweep = new Sweep("test", () -> {
            runs.add(new CompletableFuture<>());
            return runs.getLast();
        });

        sweep.run();
        sweep.run();
        assertThat(runs).hasSize(1);
        runs.getLast().completeExceptionally(new IllegalStateException("no leader"));
        sweep.run();
        assertThat(runs).hasSize(2);
    }

    @Test
    void aBatchIsWrittenAfterThePreviousOne() {
        List<List<Integer>> written = new ArrayList<>();
        CompletableFuture<Void> first = new CompletableFuture<>();

        var all = Sweep.inBatches(List.of(1, 2, 3), 2, batch -> {
            written.add(batch);
            return first;
        });

        assertThat(written).containsExactly(List.of(1, 2));
        first.complete(null);
        assertThat(written).containsExactly(List.of(1, 2), List.of(3));
        assertThat(all).isCompleted();
    }
}
