package dev.store.server.service.configuration.publish;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.read.ReadPool;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.Records;
import dev.store.server.service.configuration.reference.References;
import dev.store.server.service.configuration.secret.Secrets;
import dev.store.server.service.configuration.state.ConfigView;

/**
 * The dependencies that all calls of the configuration service share.
 *
 * @param authorizer checks the permission for entries that placeholders refer to
 * @param autoAbort whether all members count the rejections of a canary version
 * @param rejectionsFrom whether all members ignore the rejections of principals that a release does not name
 * @param canarySteps whether every step of a canary release may rewrite its version; older members take that for a promotion
 * @param cleanup whether deleted entries may be archived and purged
 * @param plans whether all members can approve a step of a plan, and know rules that cover references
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
        FeatureLevelCheck autoAbort,
        FeatureLevelCheck rejectionsFrom,
        FeatureLevelCheck canarySteps,
        FeatureLevelCheck cleanup,
        FeatureLevelCheck plans,
        Secrets secrets,
        References references,
        CopiedGroups copies) {

    /** Decides which writes need approval. The result serves one read on the read pool. */
    public ApprovalRules approvalRules(KeyspaceView keyspace, String namespace) {
        return ApprovalRules.read(references, keyspace, namespace);
    }
}
