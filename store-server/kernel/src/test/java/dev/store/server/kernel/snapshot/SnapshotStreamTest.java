package dev.store.server.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.SnapshotChunk;
import dev.store.raft.SnapshotFile;
import dev.store.raft.keyspace.LogPosition;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.testing.FakeResponseObserver;
import dev.store.server.testing.ScriptedReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the heartbeats and progress checks of a snapshot stream. */
class SnapshotStreamTest {
    private static final int CHUNK = 256 * 1024;

    private final ManualTimer timer = new ManualTimer();
    private final FakeResponseObserver<SnapshotChunk> call = new FakeResponseObserver<>();
    private final SnapshotStream stream = newStream(true);

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private SnapshotStream newStream(boolean heartbeats) {
        return new SnapshotStream(call, new ResponseHeaders(new ScriptedReplica()), Runnable::run, heartbeats);
    }

    private SnapshotFile file(int bytes) throws IOException {
        Path file = Files.write(directory.resolve("copy"), new byte[bytes]);
        return new SnapshotFile(file, bytes, new LogPosition(1, 7), 5);
    }

    @Test
    void heartbeatsAreSentWhileTheSnapshotIsWritten() throws IOException {
        stream.ensureHeartbeats(timer);
        timer.tick();
        assertThat(call.responses)
                .containsExactly(SnapshotChunk.getDefaultInstance(), SnapshotChunk.getDefaultInstance());

        stream.begin(file(10), false);

        assertThat(call.responses).hasSize(3);
        SnapshotChunk last = call.responses.get(2);
        assertThat(last.getHead().getMaybeBehind()).isTrue();
        assertThat(last.getData().size()).isEqualTo(10);
        assertThat(stream.whenClosed()).isCompleted();
        assertThat(call.completed).isTrue();
    }

    @Test
    void aClientWithoutHeartbeatsGetsTheHeadFirst() throws IOException {
        SnapshotStream plain = newStream(false);
        plain.ensureHeartbeats(timer);
        timer.tick();
        plain.begin(file(10), true);

        assertThat(call.responses).hasSize(1);
        assertThat(call.responses.get(0).hasHead()).isTrue();
    }

    @Test
    void aStalledClientLosesTheStream() throws IOException {
        stream.ensureHeartbeats(timer);
        call.room = 1;
        stream.begin(file(10 * CHUNK), true);
        for (int i = 1; i < SnapshotStream.MAX_SLOW_CHECKS; i++) {
            timer.tick();
        }
        assertThat(stream.whenClosed()).isNotDone();

        timer.tick();

        assertThat(stream.whenClosed()).isCompleted();
        assertThat(GrpcErrors.fromGrpc(Objects.requireNonNull(call.failure)).code())
                .isEqualTo(ErrorCode.STREAM_EXPIRED);
    }

    @Test
    void aSlowClientKeepsTheStream() throws IOException {
        stream.ensureHeartbeats(timer);
        call.room = 0;
        stream.begin(file(40 * CHUNK), true);
        for (int i = 0; i < 9; i++) {
            for (int tick = 1; tick < SnapshotStream.MAX_SLOW_CHECKS; tick++) {
                timer.tick();
            }
            call.room = (int) (SnapshotStream.MIN_PROGRESS_BYTES / CHUNK);
            stream.wake();
            timer.tick();
        }
        assertThat(stream.whenClosed()).isNotDone();

        call.room = Integer.MAX_VALUE;
        stream.wake();

        assertThat(call.completed).isTrue();
    }

    /** A timer that runs its task when the test tells it to. */
    private static final class ManualTimer extends ScheduledThreadPoolExecutor {
        private @Nullable Runnable task;

        ManualTimer() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long first, long delay, TimeUnit unit) {
            task = command;
            return super.schedule(() -> {}, 1, TimeUnit.DAYS);
        }

        void tick() {
            Objects.requireNonNull(task, "task").run();
        }
    }
}
