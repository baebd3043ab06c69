package dev.store.server.core.snapshot;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.raft.Replica;
import dev.store.server.core.grpc.Headers;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes copies of the state into a folder of passage, streams them, and removes them. */
public final class SnapshotStreams {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStreams.class);

    /** Each takes as much disk as the database while it is sent. */
    private static final int MAX_STREAMS = 2;

    /** How long a majority is asked for, so that also an election may pass, before the copy is made without. */
    private static final Duration CURRENT_WITHIN = Duration.ofSeconds(5);

    private final Replica replica;
    private final Headers headers;
    private final Path folder;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Semaphore permits = new Semaphore(MAX_STREAMS);
    private final AtomicLong number = new AtomicLong();

    /**
     * Makes the folder, and empties it of what an earlier process left behind.
     *
     * @param folder for files in passage only, on the file system of the data
     * @param executor writes to the streams
     * @param timer looks after them
     */
    public SnapshotStreams(
            Replica replica, Headers headers, Path folder, Executor executor, ScheduledExecutorService timer) {
        this.replica = replica;
        this.headers = headers;
        this.folder = folder;
        this.executor = executor;
        this.timer = timer;
        try {
            Files.createDirectories(folder);
            try (DirectoryStream<Path> left = Files.newDirectoryStream(folder)) {
                for (Path file : left) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("snapshot exports: " + folder + " cannot be emptied", e);
        }
    }

    /** Streams a copy of all that was acknowledged, or of what is here if no majority can be asked what that is. */
    public void start(ServerCallStreamObserver<SnapshotChunk> call) {
        start(call, SnapshotRequest.getDefaultInstance());
    }

    /**
     * Writes a copy of all that was acknowledged before, and streams it.
     *
     * @param request how current it must be, and what the caller understands
     */
    public void start(ServerCallStreamObserver<SnapshotChunk> call, SnapshotRequest request) {
        if (!permits.tryAcquire()) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "snapshots being sent: " + MAX_STREAMS + " (expected: fewer, try again later)");
        }
        Path file = folder.resolve("snapshot-" + number.incrementAndGet() + ".part");
        SnapshotStream stream = new SnapshotStream(call, headers, executor, request.getHeartbeats());
        stream.listen();
        var unused = stream.ended().whenComplete((done, failure) -> {
            permits.release();
            delete(file);
        });
        var unusedToo = CompletableFuture.completedFuture(request.getOnlyCurrent())
                .thenCompose(demanded -> {
                    if (!demanded) {
                        stream.prepare(timer);
                    }
                    return current(demanded);
                })
                .thenCompose(current -> {
                    if (!stream.write()) {
                        throw new StoreException(
                                ErrorCode.CANCELED, "snapshot: the caller has gone (expected: waiting)");
                    }
                    stream.prepare(timer);
                    return replica.writeSnapshot(file).thenAccept(written -> stream.begin(written, current));
                })
                .whenComplete((begun, failure) -> {
                    if (failure != null) {
                        stream.fail(failure);
                    }
                });
    }

    /** Whether this member has applied all that was acknowledged by now. */
    private CompletableFuture<Boolean> current(boolean demanded) {
        return replica.fresh(ReadOptions.getDefaultInstance(), CURRENT_WITHIN)
                .thenApply(revision -> true)
                .exceptionallyCompose(failure -> {
                    if (demanded) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    LOG.warn(
                            "a copy is made of what this member has; it may lack what was acknowledged: {}",
                            GrpcErrors.fromGrpc(failure).getMessage());
                    return CompletableFuture.completedFuture(false);
                });
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("snapshot export left behind: file={} reason={}", file, e.toString());
        }
    }
}
