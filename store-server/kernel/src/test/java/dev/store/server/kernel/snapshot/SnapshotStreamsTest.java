package dev.store.server.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.StoreException;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.raft.SnapshotFile;
import dev.store.raft.keyspace.LogPosition;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.testing.FakeResponseObserver;
import dev.store.server.testing.ScriptedReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cancelled or failed snapshot leaves no file behind and releases its stream slot. */
class SnapshotStreamsTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScriptedReplica replica = new ScriptedReplica();
    private final List<Runnable> copies = new ArrayList<>();
    private SnapshotStreams streams;

    @TempDir
    Path directory;

    @BeforeEach
    void prepare() {
        streams = new SnapshotStreams(replica, new ResponseHeaders(replica), directory, Runnable::run, timer);
        replica.setSnapshots(file -> {
            CompletableFuture<SnapshotFile> written = new CompletableFuture<>();
            copies.add(() -> written.complete(write(file)));
            return written;
        });
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private static SnapshotFile write(Path file) {
        try {
            Files.write(file, new byte[10]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SnapshotFile(file, 10, new LogPosition(1, 7), 5);
    }

    private FakeResponseObserver<SnapshotChunk> start() {
        FakeResponseObserver<SnapshotChunk> call = new FakeResponseObserver<>();
        streams.start(call, SnapshotRequest.getDefaultInstance());
        return call;
    }

    /** Checks that both slots are free and the directory is empty. */
    private void assertNothingStays() {
        assertThat(directory).isEmptyDirectory();
        List<FakeResponseObserver<SnapshotChunk>> both = List.of(start(), start());
        assertThatThrownBy(this::start).isInstanceOf(StoreException.class).hasMessageContaining("snapshots being sent");
        both.forEach(FakeResponseObserver<SnapshotChunk>::cancel);
    }

    @Test
    void nothingIsWrittenIfTheClientCancelsDuringCatchUp() {
        CompletableFuture<Long> majority = new CompletableFuture<>();
        replica.setNextFresh(majority);
        FakeResponseObserver<SnapshotChunk> call = start();

        call.cancel();

        assertNothingStays();
        majority.complete(5L);
        assertThat(copies).isEmpty();
    }

    @Test
    void theFileIsDeletedIfTheClientCancelsWhileItIsWritten() {
        FakeResponseObserver<SnapshotChunk> call = start();
        call.cancel();

        copies.get(0).run();

        assertThat(call.responses).isEmpty();
        assertNothingStays();
    }

    @Test
    void theFileIsDeletedIfTheClientCancelsWhileItIsSent() {
        FakeResponseObserver<SnapshotChunk> call = start();
        call.room = 0;
        copies.get(0).run();
        assertThat(directory).isNotEmptyDirectory();

        call.cancel();

        assertNothingStays();
    }

    @Test
    void aCallThatCannotBeWrittenToLeavesNothing() {
        FakeResponseObserver<SnapshotChunk> call = start();
        call.broken = true;

        copies.get(0).run();

        assertNothingStays();
    }

    @Test
    void aCopyThatCannotBeWrittenLeavesNothing() {
        replica.setSnapshots(file -> {
            write(file);
            return CompletableFuture.failedFuture(new IOException("disk full"));
        });

        assertThat(start().failure).isNotNull();

        assertThat(directory).isEmptyDirectory();
    }
}
