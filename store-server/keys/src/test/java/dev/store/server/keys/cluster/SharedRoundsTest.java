package dev.store.server.keys.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.server.testing.TestCluster;
import io.grpc.Context;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls that share a round with the leader must not continue with each other's deadline or cancellation. */
@Timeout(60)
class SharedRoundsTest {
    private static final Context.Key<Thread> OWNER = Context.key("owner");

    @Test
    void aCallNeverContinuesInTheContextOfAnother(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            Replica replica = cluster.node(0).server().replica();

            assertOwnContexts(() -> replica.fresh(ReadOptions.getDefaultInstance(), Duration.ofSeconds(20)));
            assertOwnContexts(() -> replica.keepAlive("default", List.of(1L)));
        }
    }

    private static void assertOwnContexts(Supplier<CompletableFuture<?>> request) throws InterruptedException {
        Callable<List<Thread>> caller = () -> Context.ROOT
                .withValue(OWNER, Thread.currentThread())
                .call(() -> Stream.generate(
                                () -> request.get().thenApply(_ -> OWNER.get()).join())
                        .limit(1_000)
                        .filter(owner -> owner != null && !owner.equals(Thread.currentThread()))
                        .distinct()
                        .toList());
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            assertThat(threads.invokeAll(Collections.nCopies(4, caller)))
                    .allSatisfy(others -> assertThat(others.get()).isEmpty());
        }
    }
}
