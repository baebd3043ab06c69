package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.ImportedLease;
import dev.store.api.v1.Put;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.imports.ImportRequests;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.StagedTree;
import dev.store.raft.keyspace.znode.ZnodeImporter;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.Command;
import java.util.ArrayList;
import java.util.List;

/** Applies one import, at one revision above both the cluster's and the source's (ADR 0047). */
final class ImportApplier {
    private final BatchApplier applier;
    private final RecordSource records;
    private final Command command;
    private final ImportBatch batch;
    private final Scope scope;
    private final long revision;

    ImportApplier(BatchApplier applier, RecordSource records, Command command, long revision) {
        this.applier = applier;
        this.records = records;
        this.command = command;
        this.batch = command.getImportBatch().getBatch();
        this.scope = batch.getScope().hasZnode()
                ? Scope.records(command.getNamespace())
                : Scope.user(command.getNamespace());
        this.revision = revision;
    }

    /**
     * Returns whether a key or znode has changed.
     *
     * @param granted the grants of the caller's roles
     */
    boolean apply(PermissionSet granted) {
        ImportRequests.requireReachable(batch.getSourceRevision(), applier.revision());
        LeaseCommands leases = applier.leaseCommands();
        List<Long> uncommitted = new ArrayList<>();
        try {
            for (ImportedLease lease : batch.getLeasesList()) {
                if (leases.grantImported(lease, scope.namespace())) {
                    uncommitted.add(lease.getLeaseId());
                }
            }
            Mutation mutation = applier.mutationAt(revision, scope, command.getPrincipal());
            batch.getKeysList().forEach(key -> stage(key, mutation));
            stageZnodes(granted, mutation);
            boolean changes = !mutation.changes().isEmpty();
            Mutation committed = changes || batch.getSourceRevision() <= applier.revision() ? mutation : marker();
            if (applier.cutOffBefore(revision)) {
                return false;
            }
            long skipped = revision - applier.revision() - 1;
            applier.commit(committed);
            mark(skipped, changes);
            uncommitted.clear();
            batch.getLeasesList().forEach(lease -> leases.extend(lease, scope.namespace()));
            return changes;
        } finally {
            uncommitted.forEach(leases::undoGrant);
        }
    }

    private void mark(long skipped, boolean changes) {
        if (skipped > 0) {
            applier.mark(marks -> marks.withJump(revision, skipped));
        }
        // Only etcd's clients read the history at revisions of a source, and they see only the default namespace.
        if (changes && batch.getScope().hasPrefix() && scope.namespace().equals(ScopedKey.DEFAULT_NAMESPACE)) {
            ByteString prefix = scope.prefix().concat(batch.getScope().getPrefix());
            applier.mark(marks -> marks.withPrefix(revision, prefix));
        }
    }

    private void stage(ImportedKey wanted, Mutation mutation) {
        ByteString key = scope.key(wanted.getKey());
        KeyRecord present = records.get(key);
        boolean holds = present == null
                ? wanted.getIfModRevision() == 0 || wanted.getMayHaveExpired()
                : !wanted.hasIfModRevision() || wanted.getIfModRevision() == present.modRevision();
        if (!holds) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "key: " + Requests.printable(wanted.getKey()) + " has changed; nothing was imported");
        }
        if (!wanted.getDelete()) {
            mutation.put(wanted, key, present);
        } else if (present != null) {
            mutation.remove(key, present);
        }
    }

    private void stageZnodes(PermissionSet granted, Mutation mutation) {
        StagedTree tree = new StagedTree(records, scope, revision);
        ZnodeImporter importer = new ZnodeImporter(tree, batch, new ZnodePermissions(granted, scope.namespace()));
        for (int i = 0; i < batch.getZnodesCount(); i++) {
            importer.stage(
                    batch.getZnodes(i), command.getImportBatch().getAcls(i).getEntriesList());
        }
        tree.writeTo(mutation);
    }

    /** Watches learn of a revision only through a change, so a jump without data writes an empty record. */
    private Mutation marker() {
        Mutation mutation = applier.mutationAt(revision, Scope.records(scope.namespace()), command.getPrincipal());
        mutation.put(Put.newBuilder().setKey(RecordKey.of(RecordKind.ORIGIN)).build());
        return mutation;
    }
}
