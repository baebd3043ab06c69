package dev.store.server.service.configuration.publish;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.read.ReadPool;
import dev.store.server.core.records.Records;
import dev.store.server.service.configuration.reference.References;
import dev.store.server.service.configuration.secret.Secrets;
import dev.store.server.service.configuration.state.ConfigView;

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
