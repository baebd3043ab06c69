package dev.store.server.kernel.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.kernel.memory.ResponseMemory;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that large reads wait for room in the response memory. */
class BulkReadsTest extends OneNode {
    private final ResponseMemory memory = new ResponseMemory(100, System::nanoTime);
    private final ReadPool pool = new ReadPool(1, 10);
    private final AtomicInteger evaluated = new AtomicInteger();
    private final BulkReads reads =
            new BulkReads(new Reads(node().server().replica(), pool, Duration.ofSeconds(20)), memory);

    @AfterEach
    void end() {
        pool.close();
    }

    private long evaluate(KeyspaceView view) {
        evaluated.incrementAndGet();
        return view.revision();
    }

    @Test
    void aReadBeginsOnceThereIsRoomForItsResponse() {
        ResponseMemory.Reservation slow = memory.hold(100, () -> {});

        CompletableFuture<Long> read = reads.read(ReadOptions.getDefaultInstance(), this::evaluate);
        TestCluster.await("the read waits", memory::hasWaiters);
        assertThat(evaluated).hasValue(0);
        memory.release(slow);

        assertThat(read.orTimeout(20, TimeUnit.SECONDS).join()).isNotNegative();
        assertThat(evaluated).hasValue(1);
    }

    @Test
    void aReadForWhichThereIsNoRoomInTimeIsRefusedAndNothingWasRead() throws Exception {
        memory.hold(100, () -> {});
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            CompletableFuture<Long> read = Context.current()
                    .withDeadline(Deadline.after(300, TimeUnit.MILLISECONDS), timer)
                    .call(() -> reads.read(ReadOptions.getDefaultInstance(), this::evaluate));

            assertThatThrownBy(read::join)
                    .satisfies(failure ->
                            assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.OVERLOADED));
            assertThat(evaluated).hasValue(0);
        } finally {
            timer.shutdownNow();
        }
    }
}
