package dev.store.raft.keyspace.imports;

import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.Txn;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.ImportCommand;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.raft.v1.ZnodeWrites;
import java.util.Collections;
import java.util.List;

/**
 * Translates an import to the ordinary write that stores the same data. Quotas, memory budgets, the disk's reserve and the
 * permissions on leases and services examine that write, and so need no rules of their own for imports. It is never applied.
 */
public final class ImportEquivalent {
    private ImportEquivalent() {}

    /** Returns any other command unchanged. */
    public static Command of(Command command) {
        if (!command.hasImportBatch()) {
            return command;
        }
        ImportCommand imported = command.getImportBatch();
        Command.Builder write = command.toBuilder()
                .addAllGrants(Collections.nCopies(imported.getNewLeases(), GrantLease.getDefaultInstance()));
        if (imported.getBatch().getScope().hasZnode()) {
            return write.setZnode(ZnodeCommand.newBuilder()
                            .setWrites(ZnodeWrites.newBuilder().addTxns(multi(imported))))
                    .build();
        }
        Txn.Builder txn = Txn.newBuilder();
        for (ImportedKey key : imported.getBatch().getKeysList()) {
            if (key.getDelete()) {
                txn.addThenBuilder().getDeleteBuilder().getKeysBuilder().setKey(key.getKey());
            } else {
                txn.addThenBuilder()
                        .getPutBuilder()
                        .setKey(key.getKey())
                        .setValue(key.getValue())
                        .setLeaseId(key.getLeaseId());
            }
        }
        return write.setTxn(txn).build();
    }

    /** All nodes count as persistent, because a full disk accepts containers for the sake of locks. */
    public static ZnodeTxn multi(ImportCommand imported) {
        ZnodeTxn.Builder multi = ZnodeTxn.newBuilder();
        for (int i = 0; i < imported.getAclsCount(); i++) {
            ImportedZnode node = imported.getBatch().getZnodes(i);
            List<ZnodeAcl> acl = imported.getAcls(i).getEntriesList();
            if (node.getDelete()) {
                multi.addOps(op(ZnodeOp.Type.TYPE_DELETE, node));
            } else if (node.hasExpected()) {
                multi.addOps(op(ZnodeOp.Type.TYPE_SET_DATA, node).setData(node.getData()));
                multi.addOps(op(ZnodeOp.Type.TYPE_SET_ACL, node).addAllAcl(acl));
            } else {
                multi.addOps(op(ZnodeOp.Type.TYPE_CREATE, node)
                        .setMode(ZnodeType.ZNODE_TYPE_PERSISTENT)
                        .setData(node.getData())
                        .addAllAcl(acl));
            }
        }
        return multi.build();
    }

    private static ZnodeOp.Builder op(ZnodeOp.Type type, ImportedZnode node) {
        return ZnodeOp.newBuilder().setType(type).setZnode(node.getZnode()).setVersion(-1);
    }
}
