package dev.store.server.configuration.release;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.records.Records;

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
        CopiedGroups copies) {

    /** Decides which writes need approval. The result serves one read on the read pool. */
    public ApprovalRules approvalRules(KeyspaceView keyspace, String namespace) {
        return ApprovalRules.read(references, keyspace, namespace);
    }
}
