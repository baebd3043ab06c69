package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.records.Records;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;

/**
 * The dependencies that all calls of the configuration service share.
 *
 * @param authorizer checks the permission for entries that placeholders refer to
 */
public record ConfigContext(
        ConfigView view,
        Records records,
        ResponseHeaders headers,
        ReadPool pool,
        OptimisticTxnRunner txnRunner,
        PublishValidator validator,
        DraftFormats formats,
        VersionExpiry expiry,
        Authorizer authorizer,
        Secrets secrets,
        References references,
        CopiedGroups copies,
        IntSupplier featureLevel) {

    /** Computes on the work pool, on a linearizable view. The function also gets a revision that the in-memory views show. */
    public <T> CompletableFuture<T> computeFresh(Caller caller, BiFunction<KeyspaceView, Long, T> work) {
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision ->
                        records.reads().compute(caller, LocalRead.at(revision), view -> work.apply(view, revision)));
    }

    public boolean hasStagedReleases() {
        return featureLevel.getAsInt() >= FeatureLevel.STAGED_RELEASES;
    }

    /** Older members would give a staged release to all their subscribers. */
    public void requireStagedReleases() {
        if (!hasStagedReleases()) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "feature level: " + featureLevel.getAsInt() + " (expected: at least " + FeatureLevel.STAGED_RELEASES
                            + " for a staged release; upgrade all members, and remove cluster.max-feature-level)");
        }
    }

    /** Decides which writes need approval. The result serves one read on the read pool. */
    public ApprovalRules approvalRules(KeyspaceView keyspace, String namespace) {
        return ApprovalRules.read(references, keyspace, namespace);
    }
}
