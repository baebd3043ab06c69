package dev.store.server.node.warmup;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.module.Product;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.peer.v1.StandingRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the request path a few hundred times after a start, so that the JVM compiles it before a client needs it. At a few writes a
 * minute, that code would otherwise stay interpreted for hours.
 *
 * <p>Each part of the path runs where it changes nothing. Clients' requests go to a {@link ScratchNode}. The real log gets transactions
 * without operations, and the real client port gets a call between members, on new connections. The warm-up starts when the node is
 * ready, pauses while clients' connections wait, and ends as soon as clients keep the node busy themselves.
 */
public final class WarmUp implements Runnable {
    /** With the launcher's JVM options, most libraries are compiled after 600 calls. A round makes several. */
    private static final int ROUNDS = 300;

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** Store's own code is compiled after about 20 calls, so only some rounds open a connection and start an application. */
    private static final int ROUNDS_PER_APPLICATION = 6;

    /** The node is busy if its open calls hold this much memory, as those of a few dozen applications do. */
    private static final long BUSY_BYTES = 500_000;

    /** It is also busy if clients have written this many revisions since the warm-up began. */
    private static final int BUSY_REVISIONS = 100;

    /** A warm-up that takes longer is short of CPU time, so from then on a single write of a client ends it. */
    private static final Duration USUAL_DURATION = Duration.ofSeconds(8);

    private static final int MAX_FAILURES = 10;
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MS = 100;

    /** The wait before each attempt. After a restart, it lets the returning clients show that the node is busy. */
    private static final long PAUSE_MS = 1_000;

    /** It only reads a record, in every released version. */
    private static final Command NO_OP = RecordCommand.by(Caller.job("warm-up"))
            .whenMissing(RecordKey.of(RecordKind.ORIGIN))
            .build();

    private final Product product;
    private final ServerContext node;
    private final Replica replica;
    private final String ownPort;
    private final OpenCalls openCalls;
    private final BooleanSupplier connectionsWait;

    // Used only by the thread that runs the warm-up.
    private long firstRevision;
    private long lastRevision;
    private long startNanos;
    private int round;

    public WarmUp(Product product, StoreServer server) {
        this(product, server, server.grpc().load()::connectionsWait);
    }

    WarmUp(Product product, StoreServer server, BooleanSupplier connectionsWait) {
        this.product = product;
        this.node = server.context();
        this.replica = node.replica();
        Endpoint listen = node.settings().client().listen();
        this.ownPort = new Endpoint(listen.isWildcard() ? "127.0.0.1" : listen.host(), server.clientPort()).toString();
        this.openCalls = server.grpc().calls();
        this.connectionsWait = connectionsWait;
    }

    @Override
    public void run() {
        try {
            if (awaitReady()) {
                Thread.sleep(PAUSE_MS);
                LOG.debug("warm-up done: rounds={}", run(ROUNDS));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("warm-up stopped: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs at least this many rounds, unless the node is busy or calls keep failing. Returns the number that succeeded. */
    public int run(int rounds) throws IOException, InterruptedException {
        startNanos = System.nanoTime();
        firstRevision = replica.info().revision();
        if (isBusy()) {
            return 0;
        }
        try (ScratchNode scratch = new ScratchNode(product, node)) {
            WarmUpRequests requests = new WarmUpRequests(scratch.channel(), scratch.servesEtcd());
            int failures = 0;
            while (round < rounds && failures < MAX_FAILURES && !isBusy()) {
                try {
                    runOnNewConnection(requests, round + failures);
                } catch (ExecutionException | TimeoutException | StatusException | StatusRuntimeException e) {
                    LOG.debug("a warm-up round failed: {}", e.toString());
                    failures++;
                    Thread.sleep(PAUSE_MS);
                }
            }
        }
        return round;
    }

    /** First lets the waiting connections in, because their calls may make the node busy. */
    private boolean isBusy() throws InterruptedException {
        while (connectionsWait.getAsBoolean()) {
            Thread.sleep(POLL_MS);
        }
        long previous = lastRevision;
        lastRevision = replica.info().revision();
        return openCalls.memory().heldBytes() >= BUSY_BYTES
                || lastRevision - firstRevision >= BUSY_REVISIONS
                || (lastRevision != previous && System.nanoTime() - startNanos > USUAL_DURATION.toNanos());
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

    private void runOnNewConnection(WarmUpRequests requests, int application)
            throws ExecutionException, InterruptedException, TimeoutException, StatusException {
        ManagedChannel connection = node.members().dial(ownPort);
        try {
            requests.startApplication(application);
            await(replica.fresh(ReadOptions.getDefaultInstance(), CALL_TIMEOUT));
            for (int i = 0; i < ROUNDS_PER_APPLICATION; i++) {
                var _ = MemberGrpc.newBlockingStub(connection)
                        .withCallCredentials(node.members().guard())
                        .withDeadlineAfter(CALL_TIMEOUT)
                        .standing(StandingRequest.getDefaultInstance());
                requests.useKey(round);
                await(replica.propose(NO_OP));
                round++;
            }
        } finally {
            connection.shutdownNow();
        }
    }

    private static void await(CompletableFuture<?> call)
            throws ExecutionException, InterruptedException, TimeoutException {
        call.get(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
