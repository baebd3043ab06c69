package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.NamedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link ResponseExecutor}. */
@Timeout(60)
class ResponseExecutorTest {
    private final ExecutorService others = Executors.newSingleThreadExecutor(new NamedThreads("peer-answers"));
    private final ResponseExecutor executor = new ResponseExecutor(others);

    @AfterEach
    void close() {
        others.shutdownNow();
    }

    @Test
    void anEventLoopRunsItsCallbacksInline() {
        CompletableFuture<Boolean> same = new CompletableFuture<>();
        new DefaultThreadFactory("connection", true)
                .newThread(() -> {
                    Thread reader = Thread.currentThread();
                    executor.execute(() -> same.complete(reader.equals(Thread.currentThread())));
                })
                .start();
        assertThat(same.join()).isTrue();
    }

    @Test
    void aCallbackFromAnotherThreadDoesNotRunInline() {
        CompletableFuture<String> name = new CompletableFuture<>();
        executor.execute(() -> name.complete(Thread.currentThread().getName()));
        assertThat(name.join()).startsWith("peer-answers");
    }
}
