package dev.store.raft.consensus.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.consensus.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link LinearizableReads}. */
@Timeout(30)
class LinearizableReadsTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AppliedIndex applied = new AppliedIndex(timer, Runnable::run);
    private final List<CompletableFuture<Long>> calls = new CopyOnWriteArrayList<>();
    private final LinearizableReads reads = reads(Duration.ofHours(1));

    private LinearizableReads reads(Duration overtakenAfter) {
        return new LinearizableReads(this::call, applied, timer, Runnable::run, overtakenAfter);
    }

    private CompletableFuture<Long> call() {
        CompletableFuture<Long> call = new CompletableFuture<>();
        calls.add(call);
        return call;
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void readersThatArriveDuringACallShareTheNextOneAndNotThatOne() {
        applied.advance(10, 10);
        CompletableFuture<Void> first = reads.await(LONG_TIMEOUT);
        List<CompletableFuture<Void>> later =
                IntStream.range(0, 100).mapToObj(i -> reads.await(LONG_TIMEOUT)).toList();

        calls.get(0).complete(3L);
        assertThat(first).isCompleted();
        assertThat(later).noneMatch(CompletableFuture::isDone);
        assertThat(calls).hasSize(2);

        calls.get(1).complete(4L);
        assertThat(later).allMatch(CompletableFuture::isDone);
        assertThat(calls).hasSize(2);
    }

    @Test
    void aReaderWaitsUntilTheIndexIsApplied() {
        CompletableFuture<Void> reader = reads.await(LONG_TIMEOUT);
        calls.get(0).complete(3L);
        assertThat(reader).isNotDone();
        applied.advance(3, 1);
        reader.join();
    }

    @Test
    void aTransientFailureIsRetriedForReadersWithTimeLeft() {
        applied.advance(10, 10);
        CompletableFuture<Void> longRead = reads.await(LONG_TIMEOUT);
        calls.get(0).completeExceptionally(noLeader());
        CompletableFuture<Void> newcomer = reads.await(LONG_TIMEOUT);
        CompletableFuture<Void> shortRead = reads.await(Duration.ofMillis(1));
        Cluster.await("another call", () -> calls.size() == 2);
        calls.get(1).completeExceptionally(noLeader());
        Cluster.await("yet another call", () -> calls.size() == 3);
        assertThat(shortRead).isCompletedExceptionally();
        assertThat(shortRead
                        .handle((ok, failure) -> ((StoreException) failure).code())
                        .join())
                .isEqualTo(ErrorCode.NO_LEADER);
        assertThat(longRead).isNotDone();

        calls.get(2).complete(1L);
        longRead.join();
        newcomer.join();
    }

    @Test
    void aPermanentErrorIsReportedAtOnce() {
        CompletableFuture<Void> reader = reads.await(LONG_TIMEOUT);
        CompletableFuture<Void> later = reads.await(LONG_TIMEOUT);
        calls.get(0).completeExceptionally(new StoreException(ErrorCode.NOT_READY, "stopping"));
        assertThat(reader).isCompletedExceptionally();
        assertThat(later).isNotDone();
        assertThat(calls).hasSize(2);
    }

    @Test
    void anUnresponsiveLeaderDoesNotBlockReaders() {
        applied.advance(10, 10);
        LinearizableReads hasty = reads(Duration.ofMillis(20));
        CompletableFuture<Void> first = hasty.await(LONG_TIMEOUT);
        CompletableFuture<Void> second = hasty.await(LONG_TIMEOUT);
        Cluster.await("a call that supersedes the first", () -> calls.size() >= 2);

        calls.get(1).complete(1L);
        first.join();
        second.join();
        calls.get(0).completeExceptionally(noLeader());

        // Whichever calls were superseded meanwhile, a new reader is served by a call that is sent now or later.
        CompletableFuture<Void> third = hasty.await(LONG_TIMEOUT);
        Cluster.await("the third reader", () -> {
            calls.get(calls.size() - 1).complete(1L);
            return third.isDone();
        });
        third.join();
    }

    @Test
    void aReaderFailsAtItsOwnTimeout() {
        CompletableFuture<Void> longRead = reads.await(LONG_TIMEOUT);
        CompletableFuture<Void> shortRead = reads.await(Duration.ofMillis(100));
        assertThat(failure(shortRead)).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(longRead).isNotDone();
        assertThat(calls).hasSize(1);
    }

    @Test
    void aShortTimeoutIsHonoredInACallSharedWithALongOne() {
        applied.advance(0, 0);
        CompletableFuture<Void> first = reads.await(LONG_TIMEOUT);
        CompletableFuture<Void> longRead = reads.await(LONG_TIMEOUT);
        CompletableFuture<Void> shortRead = reads.await(Duration.ofMillis(200));
        calls.get(0).complete(0L);
        first.join();
        calls.get(1).complete(3L);
        assertThat(failure(shortRead)).isEqualTo(ErrorCode.NOT_READY);
        assertThat(longRead).isNotDone();
        applied.advance(3, 1);
        longRead.join();
    }

    private static ErrorCode failure(CompletableFuture<Void> reader) {
        Cluster.await("a response", reader::isDone);
        return reader.handle((ok, failure) -> ((StoreException) failure).code()).join();
    }

    private static StoreException noLeader() {
        return new StoreException(ErrorCode.NO_LEADER, "no leader");
    }
}
