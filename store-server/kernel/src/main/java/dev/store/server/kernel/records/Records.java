package dev.store.server.kernel.records;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.keyspace.imports.ImportEquivalent;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.kernel.grpc.ReadinessInterceptor;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.CallDeadline;
import dev.store.server.kernel.read.Reads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Gives services such as discovery, configuration and locks access to their records, the internal keys that hold their
 * state. It commits transactions, and waits until this member's in-memory views of the records have caught up.
 */
public final class Records {
    /** How long a committed write waits for the views. A reload of the views does not delay its response any longer. */
    private static final Duration VIEW_TIMEOUT = Duration.ofMillis(500);

    private final Replica replica;
    private final Reads reads;
    private final RecordFeed feed;
    private final Duration timeout;
    private volatile boolean hasState;

    /**
     * Creates the accessor.
     *
     * @param timeout how long to wait for the views to catch up
     */
    public Records(Replica replica, Reads reads, RecordFeed feed, Duration timeout) {
        this.replica = replica;
        this.reads = reads;
        this.feed = feed;
        this.timeout = timeout;
    }

    /**
     * Proposes a command. Fails with the error that applying it produced, or with {@code OVERLOADED} if the views have
     * no memory for the records that it adds.
     */
    public CompletableFuture<CommandResult> commit(Command command) {
        return feed.rejection(ImportEquivalent.of(command))
                .map(CompletableFuture::<CommandResult>failedFuture)
                .orElseGet(
                        () -> replica.propose(command, CallDeadline.remaining()).thenApply(UnaryResponses::successful));
    }

    /**
     * Like {@link #commit}, but also waits briefly until this member's views include the write. This gives
     * read-your-writes to a client that stays on the same member.
     */
    public CompletableFuture<CommandResult> commitAndAwaitViews(Command command) {
        return commit(command)
                .thenCompose(
                        result -> feed.await(result.getRevision(), VIEW_TIMEOUT).handle((shown, late) -> result));
    }

    /**
     * Like {@link #fresh}, for a protocol adapter that reads the views without a gRPC call. It fails with {@code NOT_READY} on a member
     * without state, whose empty views would make clients drop everything that they know.
     */
    public CompletableFuture<Long> freshForClient(ReadOptions options) {
        if (!hasState) {
            ReplicaInfo info = replica.info();
            if (!ReadinessInterceptor.hasState(info)) {
                return CompletableFuture.failedFuture(ReadinessInterceptor.notReady(info));
            }
            hasState = true;
        }
        return fresh(options);
    }

    /** The revision that the views have reached. */
    public long reached() {
        return feed.reached();
    }

    /** Reads directly from the keyspace, bypassing the views. */
    public Reads reads() {
        return reads;
    }

    /**
     * Completes with the views' revision once they are as up to date as the options require. A serializable read of
     * loaded views completes immediately, and a linearizable read after a round trip to a quorum.
     */
    public CompletableFuture<Long> fresh(ReadOptions options) {
        return switch (options.getConsistency()) {
            case READ_CONSISTENCY_SERIALIZABLE -> feed.await(options.getAtLeastRevision(), timeout);
            default ->
                // A read of the keyspace gives the revision that the views must reach.
                reads.fresh(options).thenCompose(revision -> feed.await(revision, timeout));
        };
    }
}
