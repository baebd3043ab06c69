package dev.store.raft.keyspace.znode;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeTxn;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How much the writes of a command may add to the tree, for quotas and memory limits. Deletions are not subtracted,
 * because they may fail while the other writes succeed.
 *
 * @param nodes the number of new nodes
 * @param bytes the size of new paths, data and ACLs
 */
public record ZnodeGrowth(int nodes, long bytes) {
    /**
     * Estimates the growth of a command.
     *
     * @param present returns the node with a path, or null if there is none or it is not known
     */
    public static ZnodeGrowth of(ZnodeCommand command, Function<String, @Nullable Znode> present) {
        int nodes = 0;
        long bytes = 0;
        for (ZnodeTxn txn : command.getWrites().getTxnsList()) {
            for (ZnodeOp op : txn.getOpsList()) {
                if (!isPut(op)) {
                    continue;
                }
                Znode node = op.getSequential() ? null : present.apply(op.getZnode());
                if (op.getType() != ZnodeOp.Type.TYPE_CREATE) {
                    bytes += Math.max(0, added(op, node == null ? ZnodeRecord.getDefaultInstance() : node.value()));
                } else if (node == null || command.getWrites().getTxnsCount() > 1 || txn.getOpsCount() > 1) {
                    // A lone create of an existing node is how clients ensure a path, and must get its usual error.
                    nodes++;
                    bytes += op.getSerializedSize();
                }
            }
        }
        return new ZnodeGrowth(nodes, bytes);
    }

    private static long added(ZnodeOp op, ZnodeRecord before) {
        return op.getType() == ZnodeOp.Type.TYPE_SET_DATA
                ? op.getData().size() - (long) before.getData().size()
                : size(op.getAclList()) - size(before.getAclList());
    }

    private static long size(List<ZnodeAcl> acl) {
        return acl.stream().mapToLong(ZnodeAcl::getSerializedSize).sum();
    }

    /** Whether an operation stores something. */
    public static boolean isPut(ZnodeOp op) {
        return switch (op.getType()) {
            case TYPE_CREATE, TYPE_SET_DATA, TYPE_SET_ACL -> true;
            case TYPE_DELETE, TYPE_CHECK, TYPE_EXPIRE, TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Reads a node for {@link #of}, without the counts of its children. */
    public static @Nullable Znode read(KeyspaceView view, Scope scope, String path) {
        return ZnodePaths.isStorable(path)
                ? view.get(scope.key(ZnodeKeys.node(path)), 0)
                        .map(stored -> Znode.of(stored, null))
                        .orElse(null)
                : null;
    }
}
