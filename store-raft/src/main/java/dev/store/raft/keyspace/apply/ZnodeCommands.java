package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Put;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.StagedTree;
import dev.store.raft.keyspace.znode.ZnodeEvaluator;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.SessionRecord;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeResult;
import dev.store.raft.v1.ZnodeTxnResult;
import dev.store.raft.v1.ZnodeWrites;

/** Applies one command of the ZooKeeper adapter. A session is a lease with a record on it. */
final class ZnodeCommands {
    private final BatchApplier batch;
    private final RecordSource records;
    private final Command command;
    private final Scope scope;
    private final long sessionId;

    ZnodeCommands(BatchApplier batch, RecordSource records, Command command) {
        this.batch = batch;
        this.records = records;
        this.command = command;
        this.scope = Scope.records(command.getNamespace());
        this.sessionId = command.getZnode().getSessionId();
    }

    /** @param granted the grants of the caller's roles */
    ZnodeResult apply(PermissionSet granted) {
        ZnodeCommand znode = command.getZnode();
        ZnodeResult.Builder result = ZnodeResult.newBuilder();
        switch (znode.getActionCase()) {
            case OPEN -> result.setAttachment(open(znode.getOpen()));
            case RESUME -> result.setAttachment(resume(znode.getResume()));
            case CLOSE -> {
                requireAttached();
                batch.leaseCommands().revoke(sessionId, scope.namespace(), command.getPrincipal());
            }
            case ABANDON -> {
                requireAttached();
                putSession(ZnodeKeys.parse(SessionRecord.parser(), session()).toBuilder()
                        .clearPasswordHash()
                        .build()
                        .toByteString());
            }
            case WRITES -> write(znode.getWrites(), new ZnodePermissions(granted, scope.namespace()), result);
            case ACTION_NOT_SET -> throw Requests.invalid("znode command: no action (expected: one)");
        }
        return result.build();
    }

    private long open(SessionRecord session) {
        GrantLease lease = GrantLease.newBuilder()
                .setLeaseId(sessionId)
                .setTtlMs(session.getLeaseTtlMs())
                .build();
        batch.leaseCommands().grant(lease, scope.namespace(), batch.owner(command));
        try {
            return putSession(session.toByteString());
        } catch (StoreException e) {
            batch.leaseCommands().undoGrant(sessionId);
            throw e;
        }
    }

    private long resume(ByteString passwordHash) {
        KeyRecord session = session();
        if (!ZnodeKeys.parse(SessionRecord.parser(), session).getPasswordHash().equals(passwordHash)) {
            throw LeaseTable.notFound(sessionId);
        }
        return putSession(session.value());
    }

    /** Returns the new attachment. */
    private long putSession(ByteString value) {
        Mutation mutation = batch.mutation(scope, command.getPrincipal());
        mutation.put(Put.newBuilder()
                .setKey(ZnodeKeys.session(sessionId))
                .setValue(value)
                .setLeaseId(sessionId)
                .build());
        batch.commit(mutation);
        return session().version();
    }

    private KeyRecord session() {
        KeyRecord session = records.get(scope.key(ZnodeKeys.session(sessionId)));
        if (session == null) {
            throw LeaseTable.notFound(sessionId);
        }
        return session;
    }

    private void requireAttached() {
        if (session().version() != command.getZnode().getAttachment()) {
            throw new StoreException(ErrorCode.STALE_OPERATION, "the session has moved to another connection");
        }
    }

    private void write(ZnodeWrites writes, ZnodePermissions permissions, ZnodeResult.Builder result) {
        if (!command.getPrincipal().startsWith(AccessTable.SYSTEM_PREFIX)) {
            requireAttached();
        }
        ZnodeEvaluator.Client client = new ZnodeEvaluator.Client(sessionId, writes.getIdentitiesList(), permissions);
        long loadedBytes = 0;
        for (int i = 0;
                i < writes.getTxnsCount() && loadedBytes <= Limits.ZNODE_MULTI_BYTES && !batch.isCutOff();
                i++) {
            StagedTree tree = new StagedTree(records, scope, batch.revision() + 1);
            ZnodeTxnResult.Builder txn =
                    new ZnodeEvaluator(tree, client, batch.wallTimeMs()).evaluate(writes.getTxns(i));
            loadedBytes += tree.loadedBytes();
            if (txn.getError() == 0) {
                try {
                    Mutation mutation = batch.mutation(scope, command.getPrincipal());
                    if (batch.rules().hasImports()) {
                        mutation.applyUnordered(tree::writeTo);
                    } else {
                        tree.writeTo(mutation);
                    }
                    batch.commit(mutation);
                } catch (StoreException e) {
                    if (i == 0) {
                        throw e;
                    }
                    // A failure would say that nothing was changed. The adapter sends the remaining requests again.
                    return;
                }
            }
            result.addTxns(txn.setRevision(batch.revision()));
        }
    }
}
