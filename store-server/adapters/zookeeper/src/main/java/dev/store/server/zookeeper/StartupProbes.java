package dev.store.server.zookeeper;

import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeOp;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests that clients send outside their own subtree when they start. They expect ZooKeeper's usual error, and
 * give up after NoAuth. The errors here tell a client nothing that it may not know.
 */
final class StartupProbes {
    /** ClickHouse reads nodes below this path to tell its own Keeper from ZooKeeper. */
    private static final String KEEPER = "/keeper/";

    private StartupProbes() {}

    /** The error for a request that the client's permissions do not allow; null if the request is not a probe. */
    static @Nullable ZnodeError error(Request request, ClientIdentity client, ZnodeTree tree) {
        if (request.body() instanceof Request.Read read) {
            // The response does not depend on the tree, because another tenant may own that path.
            return read.op() == OpCode.GET_DATA && read.path().startsWith(KEEPER) && client.mayOpenSession()
                    ? ZnodeError.NO_NODE
                    : null;
        }
        return request.op() != OpCode.MULTI
                        && request.body() instanceof Request.Write write
                        && createsExistingAncestor(write.txn().getOps(0), client, tree)
                ? ZnodeError.NODE_EXISTS
                : null;
    }

    private static boolean createsExistingAncestor(ZnodeOp op, ClientIdentity client, ZnodeTree tree) {
        String path = op.getZnode();
        return op.getType() == ZnodeOp.Type.TYPE_CREATE
                && !op.getSequential()
                && client.mayWriteBelow(path)
                && client.maySee(path)
                && tree.read(nodes -> nodes.find(path) != null);
    }
}
