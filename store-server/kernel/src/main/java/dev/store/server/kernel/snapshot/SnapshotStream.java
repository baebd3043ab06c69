package dev.store.server.kernel.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotHead;
import dev.store.raft.SnapshotFile;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.stream.ResponseStream;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams one snapshot file with backpressure, followed by its checksum.
 *
 * <p>While the file is being written, empty chunks serve as heartbeats for a client that asked for them. After that the
 * client must read at least {@value #MIN_PROGRESS_BYTES} bytes within {@value #MAX_SLOW_CHECKS} progress checks, so that a stalled
 * client does not hold the file and a stream slot forever.
 */
final class SnapshotStream extends ResponseStream<SnapshotChunk> {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStream.class);

    static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    static final int MAX_SLOW_CHECKS = 6;
    static final long MIN_PROGRESS_BYTES = 1 << 20;

    private static final int CHUNK_BYTES = 256 * 1024;

    private final ResponseHeaders headers;
    private final boolean heartbeats;
    private final MessageDigest sha256 = Sha256.newDigest();

    /** Set once, when the file is complete. */
    private volatile @Nullable Copy copy;

    /** Whether the file was requested. A cancelled stream then waits for it, so that it gets deleted. */
    private volatile boolean writing;

    /** Set by the timer, and cleared by the pump. */
    private volatile boolean checkDue;

    /** The timer of the heartbeats and progress checks; null until it is started. */
    @GuardedBy("this")
    private @Nullable ScheduledFuture<?> checks;

    // Accessed only by the pump.
    private @Nullable InputStream in;
    private long taken;
    private int slowChecks;

    /** The file to stream, and whether it is known to contain all acknowledged writes. */
    private record Copy(SnapshotFile file, boolean current) {}

    /**
     * @param heartbeats whether the client understands empty chunks
     */
    SnapshotStream(
            ServerCallStreamObserver<SnapshotChunk> call,
            ResponseHeaders headers,
            Executor executor,
            boolean heartbeats) {
        super(call, executor);
        this.headers = headers;
        this.heartbeats = heartbeats;
    }

    /** Starts the heartbeats and progress checks, the first one immediately. Does nothing the second time. */
    synchronized void ensureHeartbeats(ScheduledExecutorService timer) {
        if (checks == null) {
            checks = timer.scheduleWithFixedDelay(
                    this::check, CHECK_INTERVAL.toMillis(), CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            var _ = whenClosed().thenRun(this::stopChecks);
            check();
        }
    }

    private synchronized void stopChecks() {
        if (checks != null) {
            checks.cancel(false);
        }
    }

    private void check() {
        checkDue = true;
        wake();
    }

    void begin(SnapshotFile written, boolean current) {
        copy = new Copy(written, current);
        wake();
    }

    /**
     * Announces that the file is about to be written, and must be deleted once it exists. Returns false if the client
     * has cancelled, so that no file is needed.
     */
    boolean tryStartWriting() {
        // Set the flag before checking, so that either this method sees the cancellation or the stream waits for the
        // file.
        writing = true;
        if (isCanceled()) {
            writing = false;
        }
        return writing;
    }

    @Override
    protected boolean canCloseOnCancel() {
        return !writing || copy != null;
    }

    @Override
    protected void work() throws IOException {
        boolean check = checkDue;
        checkDue = false;
        Copy made = copy;
        if (made == null) {
            if (check && heartbeats && isWritable()) {
                call().onNext(SnapshotChunk.getDefaultInstance());
            }
            return;
        }
        while (isWritable()) {
            writeChunk(made);
        }
        if (check && !whenClosed().isDone()) {
            requireProgress();
        }
    }

    private void requireProgress() {
        if (taken >= MIN_PROGRESS_BYTES) {
            taken = 0;
            slowChecks = 0;
        } else if (++slowChecks >= MAX_SLOW_CHECKS) {
            throw new StoreException(
                    ErrorCode.STREAM_EXPIRED,
                    "snapshot: " + taken + " bytes read in "
                            + CHECK_INTERVAL.multipliedBy(MAX_SLOW_CHECKS).toSeconds() + " s (expected: at least "
                            + MIN_PROGRESS_BYTES
                            + ")");
        }
    }

    private void writeChunk(Copy made) throws IOException {
        SnapshotChunk.Builder chunk = SnapshotChunk.newBuilder();
        SnapshotFile written = made.file;
        InputStream open = in;
        if (open == null) {
            open = Files.newInputStream(written.file());
            in = open;
            chunk.setHead(SnapshotHead.newBuilder()
                    .setHeader(headers.at(written.revision()))
                    .setAppliedIndex(written.applied().index())
                    .setAppliedTerm(written.applied().term())
                    .setExpectedBytes(written.bytes())
                    .setMaybeBehind(!made.current));
        }
        byte[] bytes = open.readNBytes(CHUNK_BYTES);
        sha256.update(bytes);
        taken += bytes.length;
        chunk.setData(UnsafeByteOperations.unsafeWrap(bytes));
        if (bytes.length == CHUNK_BYTES) {
            call().onNext(chunk.build());
            return;
        }
        complete(chunk.setSha256(UnsafeByteOperations.unsafeWrap(sha256.digest()))
                .build());
    }

    @Override
    protected void release() {
        InputStream open = in;
        in = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.debug("snapshot: cannot close the file after reading it: {}", e.toString());
        }
    }
}
