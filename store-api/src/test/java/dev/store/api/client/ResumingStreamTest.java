package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the reconnect loop with scripted streams. The test's thread runs the loop's tasks. */
@Timeout(60)
class ResumingStreamTest {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final ArrayDeque<Scripted> opened = new ArrayDeque<>();
    private final List<String> calls = new ArrayList<>();
    private final StoreClient client =
            StoreClient.builder().endpoints("127.0.0.1:1").token("fixed").build();

    private @Nullable ResumingStream<String, String> started;

    private static final class Scripted implements Calls.Stream<String> {
        final Calls.StreamListener<String> listener;
        boolean canceled;

        Scripted(Calls.StreamListener<String> listener) {
            this.listener = listener;
        }

        void fail(ErrorCode code) {
            listener.onEnd(new StoreException(code, "scripted"));
        }

        @Override
        public void send(String message) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel() {
            canceled = true;
        }
    }

    private final class Recorder implements ResumingStream.Owner<String, String> {
        @Override
        public Calls.Stream<String> open(Calls.StreamListener<String> listener) {
            opened.add(new Scripted(listener));
            return opened.getLast();
        }

        @Override
        public void onMessage(String message) {
            calls.add(message);
            Objects.requireNonNull(started).caughtUp();
        }

        @Override
        public void onInterrupted(StoreException cause) {
            calls.add("interrupted " + cause.code());
        }

        @Override
        public void onEnded(@Nullable StoreException cause) {
            calls.add("ended " + (cause == null ? "normally" : cause.code()));
        }
    }

    @AfterEach
    void close() {
        client.close();
    }

    private ResumingStream<String, String> start(RetryTable column) {
        ResumingStream<String, String> loop = new ResumingStream<>(client.calls(), column, tasks::add, new Recorder());
        started = loop;
        loop.start();
        return loop;
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private Scripted next() throws InterruptedException {
        while (opened.isEmpty()) {
            tasks.take().run();
        }
        return opened.remove();
    }

    private Scripted established() throws InterruptedException {
        Scripted stream = next();
        stream.listener.onMessage("state");
        runTasks();
        return stream;
    }

    @Test
    void itIsStaleFromAFailureUntilTheNextStreamHasCaughtUp() throws InterruptedException {
        ResumingStream<String, String> loop = start(RetryTable.WATCH);
        assertThat(loop.stale()).isTrue();
        Scripted first = established();
        assertThat(loop.stale()).isFalse();

        first.listener.onMessage("before");
        first.fail(ErrorCode.CONNECTION_LOST);
        first.listener.onMessage("late");
        first.fail(ErrorCode.INVALID_ARGUMENT);
        Scripted second = next();
        assertThat(loop.stale()).isTrue();
        assertThat(loop.frozen()).isFalse();
        second.listener.onMessage("again");
        runTasks();

        assertThat(loop.stale()).isFalse();
        assertThat(calls).containsExactly("state", "before", "interrupted CONNECTION_LOST", "again");
    }

    @Test
    void aPlannedMoveIsStaleOnlyIfItTakesLong() throws InterruptedException {
        ResumingStream<String, String> loop = start(RetryTable.SUBSCRIPTION);

        established().listener.onEnd(null);
        assertThat(loop.stale()).isFalse();
        Scripted silent = next();
        CompletableFuture<Boolean> later = CompletableFuture.supplyAsync(
                loop::stale, CompletableFuture.delayedExecutor(2_100, TimeUnit.MILLISECONDS));
        assertThat(later).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        silent.listener.onMessage("again");
        runTasks();

        assertThat(loop.stale()).isFalse();
        assertThat(calls).containsExactly("state", "again");
    }

    @Test
    void aWatchThatWasNeverAcceptedFailsLikeACall() throws InterruptedException {
        ResumingStream<String, String> loop = start(RetryTable.WATCH);

        next().fail(ErrorCode.INTERNAL);
        runTasks();

        assertThat(loop.error().map(StoreException::code)).hasValue(ErrorCode.INTERNAL);
        assertThat(calls).containsExactly("ended INTERNAL");
    }

    @Test
    void aFixedTokenEndsASubscriptionOnlyAfterItHasWorked() throws InterruptedException {
        ResumingStream<String, String> loop = start(RetryTable.SUBSCRIPTION);

        next().fail(ErrorCode.UNAUTHENTICATED);
        established().fail(ErrorCode.UNAUTHENTICATED);
        runTasks();

        assertThat(loop.stale()).isTrue();
        assertThat(calls).containsExactly("interrupted UNAUTHENTICATED", "state", "ended UNAUTHENTICATED");
    }

    @Test
    void aBlockedOwnerBuffersLittleAndResumesAfterWhatItHasHandled() throws InterruptedException {
        start(RetryTable.SUBSCRIPTION);
        Scripted first = next();

        for (int i = 1; i <= 1_000; i++) {
            first.listener.onMessage(Integer.toString(i));
        }
        assertThat(first.canceled).isTrue();
        assertThat(opened).isEmpty();

        assertThat(next().canceled).isFalse();
        assertThat(calls).hasSize(256).endsWith("256");
    }

    @Test
    void closingCancelsTheStreamAndDropsItsMessages() throws InterruptedException {
        ResumingStream<String, String> loop = start(RetryTable.WATCH);
        Scripted stream = established();

        stream.listener.onMessage("waiting");
        loop.end(null);
        stream.fail(ErrorCode.CONNECTION_LOST);
        runTasks();

        assertThat(stream.canceled).isTrue();
        assertThat(loop.error()).isEmpty();
        assertThat(calls).containsExactly("state", "ended normally");
    }

    @Test
    void closingTheClientEndsAnInterruptedLoop() throws InterruptedException {
        start(RetryTable.WATCH);
        established().fail(ErrorCode.NO_LEADER);

        client.close();
        runTasks();

        assertThat(calls).endsWith("ended CANCELED");
    }
}
