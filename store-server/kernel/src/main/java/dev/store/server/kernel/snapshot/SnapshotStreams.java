package dev.store.server.kernel.snapshot;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.raft.Replica;
import dev.store.server.kernel.grpc.ResponseHeaders;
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

/** Writes snapshots of the state to a temporary directory, streams them to clients, and deletes them. */
public final class SnapshotStreams {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStreams.class);

    /** Each snapshot takes as much disk space as the database while it is being sent. */
    private static final int MAX_STREAMS = 2;

    /** How long to wait for a quorum before taking a snapshot that may be stale. It is long enough for an election. */
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(5);

    private final Replica replica;
    private final ResponseHeaders headers;
    private final Path directory;
    private final Executor executor;
    private final ScheduledExecutorService timer;

    /** A stream holds one permit from its start until it closes, for whatever reason. */
    private final Semaphore permits = new Semaphore(MAX_STREAMS);

    /** Gives each stream a file of its own. */
    private final AtomicLong lastFileNumber = new AtomicLong();

    /**
     * Creates the directory, and deletes any files that an earlier process left in it.
     *
     * @param directory a directory for temporary files only, on the same file system as the data
     * @param executor writes to the streams
     * @param timer runs their heartbeats and progress checks
     */
    public SnapshotStreams(
            Replica replica,
            ResponseHeaders headers,
            Path directory,
            Executor executor,
            ScheduledExecutorService timer) {
        this.replica = replica;
        this.headers = headers;
        this.directory = directory;
        this.executor = executor;
        this.timer = timer;
        try {
            Files.createDirectories(directory);
            try (DirectoryStream<Path> left = Files.newDirectoryStream(directory)) {
                for (Path file : left) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("snapshot exports: " + directory + " cannot be emptied", e);
        }
    }

    /**
     * Streams a snapshot with all acknowledged writes, or with this member's local state if no quorum can be reached.
     */
    public void start(ServerCallStreamObserver<SnapshotChunk> call) {
        start(call, SnapshotRequest.getDefaultInstance());
    }

    /**
     * Writes a snapshot and streams it.
     *
     * @param request says whether a stale snapshot is acceptable, and whether the client understands heartbeats
     */
    public void start(ServerCallStreamObserver<SnapshotChunk> call, SnapshotRequest request) {
        if (!permits.tryAcquire()) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "snapshots being sent: " + MAX_STREAMS + " (expected: fewer, try again later)");
        }
        Path file = directory.resolve("snapshot-" + lastFileNumber.incrementAndGet() + ".part");
        SnapshotStream stream = new SnapshotStream(call, headers, executor, request.getHeartbeats());
        stream.listen();
        var _ = stream.whenClosed().whenComplete((done, failure) -> {
            permits.release();
            delete(file);
        });
        // Starting from a future turns an exception of the first step into a failure of the stream.
        var _ = CompletableFuture.completedFuture(request.getOnlyCurrent())
                .thenCompose(requireQuorum -> catchUp(stream, requireQuorum))
                .thenCompose(upToDate -> export(stream, file, upToDate))
                .exceptionally(failure -> {
                    stream.fail(failure);
                    return null;
                });
    }

    /** Writes the file and hands it to the stream, unless the client has cancelled. */
    private CompletableFuture<Void> export(SnapshotStream stream, Path file, boolean upToDate) {
        if (!stream.tryStartWriting()) {
            throw new StoreException(
                    ErrorCode.CANCELED,
                    "snapshot: the client cancelled the call (expected: a client that waits for it)");
        }
        stream.ensureHeartbeats(timer);
        return replica.writeSnapshot(file).thenAccept(written -> stream.begin(written, upToDate));
    }

    /** Catches up with the leader, and completes with whether this member has applied all acknowledged writes. */
    private CompletableFuture<Boolean> catchUp(SnapshotStream stream, boolean requireQuorum) {
        if (!requireQuorum) {
            // A snapshot follows in any case, so keep the client waiting. Otherwise heartbeats start with the export.
            stream.ensureHeartbeats(timer);
        }
        return replica.fresh(ReadOptions.getDefaultInstance(), QUORUM_TIMEOUT)
                .thenApply(revision -> true)
                .exceptionallyCompose(failure -> {
                    if (requireQuorum) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    LOG.warn(
                            "taking a snapshot of the local state, which may lack acknowledged writes: {}",
                            GrpcErrors.fromGrpc(failure).getMessage());
                    return CompletableFuture.completedFuture(false);
                });
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete a snapshot export: file={} reason={}", file, e.toString());
        }
    }
}
