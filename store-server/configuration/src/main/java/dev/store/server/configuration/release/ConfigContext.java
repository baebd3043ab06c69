package dev.store.server.configuration.release;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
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

    /** The leader asks the members for their levels once a second. */
    private static final int LEVEL_ATTEMPTS = 5;

    /** Computes on the work pool, on a linearizable view. The function also gets a revision that the in-memory views show. */
    public <T> CompletableFuture<T> computeFresh(Caller caller, BiFunction<KeyspaceView, Long, T> work) {
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision ->
                        records.reads().compute(caller, LocalRead.at(revision), view -> work.apply(view, revision)));
    }

    public boolean hasStagedReleases() {
        return featureLevel.getAsInt() >= FeatureLevel.STAGED_RELEASES;
    }

    /**
     * Fails below the feature level of staged releases, because older members would give one to all their subscribers. A level takes effect
     * only with a log entry, so a new or idle cluster gets some empty ones first. It blocks.
     */
    public void requireStagedReleases() {
        for (int i = 0; i < LEVEL_ATTEMPTS && !hasStagedReleases(); i++) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(i == 0 ? 0 : 500));
            var _ = records.commitAndAwaitViews(
                            RecordCommand.by(Caller.job("canary")).build())
                    .exceptionally(_ -> CommandResult.getDefaultInstance())
                    .join();
        }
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
