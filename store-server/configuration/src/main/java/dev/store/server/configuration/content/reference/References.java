package dev.store.server.configuration.content.reference;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.Records;
import java.util.concurrent.CompletionException;

/**
 * A member's access to the references between entries. Thread-safe. The objects that it returns serve one read on one thread of the
 * read pool, and may block.
 */
public final class References {
    private final ReferenceIndex index;
    private final Records records;
    private final Secrets secrets;
    private final Authorizer authorizer;

    public References(ReferenceIndex index, Records records, Secrets secrets, Authorizer authorizer) {
        this.index = index;
        this.records = records;
        this.secrets = secrets;
        this.authorizer = authorizer;
    }

    /** Starts a check, which tells the caller only what the caller may know. */
    public ReferenceCheck check(Caller caller, KeyspaceView view) {
        return new ReferenceCheck(
                graph(view), authorizer.table(), new ProposedState.Viewer(authorizer.permissions(caller), false));
    }

    /** The stored references, regardless of permissions. */
    public ReferenceGraph graph(KeyspaceView view) {
        return new ReferenceGraph(new StoredContents(view, secrets), () -> indexAt(view.revision()));
    }

    /** Waits until the index includes a revision. It seldom lags for longer than a thread takes to wake up. */
    private ReferenceIndex indexAt(long revision) {
        try {
            records.fresh(ReadOptions.newBuilder()
                            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                            .setAtLeastRevision(revision)
                            .build())
                    .join();
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(GrpcErrors.unwrap(e));
        }
        return index;
    }
}
