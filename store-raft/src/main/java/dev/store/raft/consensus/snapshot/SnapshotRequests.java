package dev.store.raft.consensus.snapshot;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;

/**
 * Asks Ratis to take a snapshot, with a timeout that works. In Ratis 3.3.1 (SnapshotManagementRequestHandler), a
 * request's timeout is not canceled when the snapshot is done, and later fails whichever request is then in flight. So
 * Ratis gets a very long timeout, and a request that fails by an earlier request's timeout is retried.
 */
final class SnapshotRequests {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Ratis retains each request for this long. */
    private static final long RATIS_TIMEOUT_MS = Duration.ofHours(1).toMillis();

    private static final int MAX_ATTEMPTS = 3;

    private SnapshotRequests() {}

    /** Sends one snapshot request to Ratis. */
    public interface Taker {
        CompletableFuture<RaftClientReply> take(long ratisTimeoutMs) throws IOException;
    }

    /** Completes when the requested snapshot exists, or fails after a timeout. */
    static CompletableFuture<RaftClientReply> take(Taker ratis) throws IOException {
        return take(ratis, MAX_ATTEMPTS)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new IOException(
                                        "the apply thread did not take it within " + TIMEOUT.toSeconds() + " s")
                                : failure));
    }

    private static CompletableFuture<RaftClientReply> take(Taker ratis, int requests) throws IOException {
        // Use a copy, because concurrent requests share Ratis' future.
        return ratis.take(RATIS_TIMEOUT_MS).copy().exceptionallyCompose(failure -> {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (requests == 1 || !(cause instanceof TimeoutIOException)) {
                return CompletableFuture.failedFuture(cause);
            }
            try {
                return take(ratis, requests - 1);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
    }
}
