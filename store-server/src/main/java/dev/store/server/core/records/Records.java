package dev.store.server.core.records;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.grpc.CallTime;
import dev.store.server.core.grpc.Reads;
import dev.store.server.core.grpc.Replies;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The way of the faces to the keyspace: propose a transaction over records, and know how fresh a view is. */
public final class Records {
    /** The change itself is done: views that are being loaded anew hold no answer up for longer. */
    private static final Duration SHOWN = Duration.ofMillis(500);

    private final Replica replica;
    private final Reads reads;
    private final RecordFeed feed;
    private final Duration patience;

    /**
     * Makes the way.
     *
     * @param patience longest wait for a view to catch up
     */
    public Records(Replica replica, Reads reads, RecordFeed feed, Duration patience) {
        this.replica = replica;
        this.reads = reads;
        this.feed = feed;
        this.patience = patience;
    }

    /**
     * Proposes a command, and fails with the error that applying it ended with, or with {@code OVERLOADED} if the memory of
     * the views has no room for what it adds.
     */
    public CompletableFuture<CommandResult> commit(Command command) {
        return feed.refusal(command)
                .map(CompletableFuture::<CommandResult>failedFuture)
                .orElseGet(() -> replica.propose(command, CallTime.left()).thenApply(Replies::successful));
    }

    /**
     * As {@link #commit}, but done only once the views of this member show it, or after a moment: whoever changes something and
     * then asks the same member finds it there.
     */
    public CompletableFuture<CommandResult> commitAndShow(Command command) {
        return commit(command)
                .thenCompose(result -> feed.await(result.getRevision(), SHOWN).handle((shown, late) -> result));
    }

    /** Revision that the views show. */
    public long reached() {
        return feed.reached();
    }

    /** Evaluated reads of the keyspace itself. */
    public Reads reads() {
        return reads;
    }

    /**
     * Completes, with the revision that the views show, once they are as fresh as the options demand: at once for a
     * serializable read of a loaded view, after a round of messages to a majority for a linearizable one.
     */
    public CompletableFuture<Long> fresh(ReadOptions options) {
        return switch (options.getConsistency()) {
            case READ_CONSISTENCY_SERIALIZABLE -> feed.await(options.getAtLeastRevision(), patience);
            default ->
                // The keyspace tells the revision that the views in memory must reach.
                reads.fresh(options).thenCompose(revision -> feed.await(revision, patience));
        };
    }
}
