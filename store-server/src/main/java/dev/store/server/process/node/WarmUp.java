package dev.store.server.process.node;

import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the request path a few dozen times after a start, so that the JVM compiles it before a client needs it. At a few writes a minute,
 * that code would otherwise stay interpreted for hours.
 *
 * <p>A round is a health check on this node's own client port, and a log entry that changes no key and no revision. The warm-up starts
 * when the node is ready, and stops early at the first failure, or as soon as clients keep the node busy themselves.
 */
public final class WarmUp implements Runnable {
    /**
     * The number of warm-up rounds. With the launcher's JVM options, the request path is compiled after at most 64
     * calls.
     */
    static final int ROUNDS = 70;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MS = 100;

    /** An empty checkpoint is a no-op in every released version. */
    private static final Command NO_OP = Caller.job("warm-up")
            .command()
            .setCheckpointLeases(CheckpointLeases.getDefaultInstance())
            .build();

    private final Replica replica;
    private final Supplier<ManagedChannel> ownPort;

    public WarmUp(Replica replica, Supplier<ManagedChannel> ownPort) {
        this.replica = replica;
        this.ownPort = ownPort;
    }

    @Override
    public void run() {
        try {
            if (awaitReady()) {
                ManagedChannel channel = ownPort.get();
                try {
                    LOG.debug("warm-up done: rounds={}", runRounds(channel));
                } finally {
                    channel.shutdownNow();
                }
            }
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.debug("warm-up stopped: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitReady() throws InterruptedException {
        long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (!replica.info().ready()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }

    private int runRounds(ManagedChannel channel) throws ExecutionException, InterruptedException, TimeoutException {
        long firstRevision = replica.info().revision();
        long revision = firstRevision;
        int rounds = 0;
        for (; rounds < ROUNDS && revision - firstRevision < 10L * ROUNDS; rounds++) {
            var unused = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_TIMEOUT)
                    .check(HealthCheckRequest.getDefaultInstance());
            revision = replica.propose(NO_OP)
                    .get(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .getRevision();
        }
        return rounds;
    }
}
