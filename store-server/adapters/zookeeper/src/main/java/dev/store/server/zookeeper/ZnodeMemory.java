package dev.store.server.zookeeper;

import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeGrowth;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.server.kernel.records.ViewMemory;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory of znodes, and decides which writes a full tree accepts.
 *
 * <p>All teams share the tree, so one team's data must not stop the locks and registrations of the others. Small ephemeral nodes
 * may therefore use a reserve above the budget. So may their parents, which are empty. Persistent ones get only half
 * of the reserve, so that a client that keeps creating empty nodes leaves room for locks.
 */
final class ZnodeMemory {
    /** The memory of a node besides its path and record. */
    private static final int NODE_BYTES = 400;

    private static final int ACL_ENTRY_BYTES = 200;
    private static final int HOLDER_BYTES = 200;
    private static final int ROLE_BYTES = 50;
    private static final int RESERVE_DIVISOR = 8;
    private static final int SMALL_RECORD_BYTES = 4 << 10;

    private ZnodeMemory() {}

    /** The memory of a node. Its name is also held in the parent's set and listing. */
    static long bytes(String path, ZnodeRecord node) {
        long aclBytes = 0;
        for (ZnodeAcl entry : node.getAclList()) {
            aclBytes += ACL_ENTRY_BYTES + entry.getSerializedSize();
            if (entry.getIdentity().hasHolder()) {
                aclBytes += HOLDER_BYTES
                        + (long) ROLE_BYTES * entry.getIdentity().getHolder().getRolesCount();
            }
        }
        return NODE_BYTES + 4L * path.length() + node.getSerializedSize() + aclBytes;
    }

    /** Whether a command may run although the budget of the tree or of the whole member is exhausted. */
    static boolean passesWhenFull(ZnodeCommand command, Function<String, @Nullable Znode> present, ViewMemory memory) {
        long growth = ZnodeGrowth.of(command, present, ZnodeMemory::bytes).bytes();
        if (growth == 0) {
            return true;
        }
        long reserve = memory.maxBytes() / RESERVE_DIVISOR;
        long used = memory.heldBytes() - memory.maxBytes();
        if (used < 0 || used + growth > reserve) {
            return false;
        }
        boolean parentsFit = used + growth <= reserve / 2;
        return ZnodeGrowth.of(command, present, (path, node) -> mayUseReserve(node, parentsFit) ? 0 : bytes(path, node))
                        .bytes()
                == 0;
    }

    private static boolean mayUseReserve(ZnodeRecord node, boolean parentsFit) {
        // A container is deleted after its last child, so Curator creates the parent of a lock again and again.
        boolean mayBeParent =
                node.getData().isEmpty() && (parentsFit || node.getMode() == ZnodeType.ZNODE_TYPE_CONTAINER);
        return node.getSerializedSize() <= SMALL_RECORD_BYTES
                && (node.getMode() == ZnodeType.ZNODE_TYPE_EPHEMERAL || mayBeParent);
    }
}
