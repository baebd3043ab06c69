package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.Reads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes sure that the keyspace has reached revision 1 before an adapter reports a revision.
 *
 * <p>A new keyspace is at revision 0, which etcd's clients treat as "no revision". Kubernetes rejects revision 0. A
 * lock of etcd's client library waits for the keys that were created up to the revision before its own key. For a key
 * created at revision 1, that bound is 0, which means no bound. etcd itself starts at revision 1 and creates its first
 * key at revision 2. This class therefore writes an internal sentinel key, which ordinary ranges do not return.
 * Revisions are then the same in both protocols.
 *
 * <p>Consul's lowest index is 1, so a blocking query on an empty keyspace would miss a write at revision 1.
 */
public final class InitialRevision {
    private static final ByteString KEY = RecordKey.of(RecordKind.ORIGIN);
    private static final int SENTINEL_TIMEOUT_SECONDS = 3;

    private final Replica replica;
    private final Reads reads;
    private final Caller job;
    private volatile boolean reached;

    /** Creates the guard for an adapter, whose name becomes that of the job that writes. */
    public InitialRevision(Replica replica, Reads reads, String adapter) {
        this.job = Caller.job(adapter);
        this.replica = replica;
        this.reads = reads;
    }

    /** Runs an action once the keyspace has a revision. */
    public <T> CompletableFuture<T> before(Supplier<CompletableFuture<T>> work) {
        if (!reached) {
            reached = replica.info().revision() > 0;
        }
        return reached ? work.get() : writeSentinel().thenCompose(marked -> work.get());
    }

    /**
     * Runs a read once the keyspace has a revision. A serializable read must work without a quorum, so it reports
     * revision 0 if the sentinel cannot be written.
     */
    public <T> CompletableFuture<T> beforeRead(boolean serializable, Supplier<CompletableFuture<T>> read) {
        if (!serializable || reached) {
            return before(read);
        }
        return before(() -> CompletableFuture.completedFuture(true))
                .orTimeout(SENTINEL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(noQuorum -> false)
                .thenCompose(marked -> read.get());
    }

    /** Writes the sentinel, and completes when this member has applied it. */
    private CompletableFuture<Void> writeSentinel() {
        return replica.propose(RecordCommand.by(job)
                        .whenMissing(KEY)
                        .put(KEY, Empty.getDefaultInstance())
                        .build())
                .thenApply(UnaryResponses::successful)
                .thenCompose(result -> reads.fresh(Reads.LOCAL.toBuilder()
                        .setAtLeastRevision(result.getRevision())
                        .build()))
                .thenAccept(revision -> {});
    }
}
