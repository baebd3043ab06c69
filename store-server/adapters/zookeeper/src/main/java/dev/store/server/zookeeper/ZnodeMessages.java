package dev.store.server.zookeeper;

import dev.store.api.v1.ZnodeInfo;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.server.keys.imports.ImportableZnodes;

/** Converts nodes of the tree to the messages of {@code store.v1}. */
final class ZnodeMessages {
    private ZnodeMessages() {}

    /** A node that its ACL hides from the caller. */
    static ZnodeInfo.Builder restricted(String path) {
        return ZnodeInfo.newBuilder().setPath(path).setRestricted(true);
    }

    /** A node without its data and ACL. */
    static ZnodeInfo.Builder summary(String path, Znode node) {
        return ZnodeInfo.newBuilder()
                .setPath(path)
                .setType(node.value().getMode())
                .setTtlMs(node.value().getTtlMs())
                .setStat(ImportableZnodes.status(node.stat()));
    }

    /** A node with its data, and with its ACL but not the hashes of passwords. */
    static ZnodeInfo.Builder complete(String path, Znode node) {
        ZnodeInfo.Builder message = summary(path, node);
        if (node.value().hasData()) {
            message.setData(node.value().getData());
        }
        for (ZnodeAcl entry : AclRequests.shown(node.value().getAclList(), false)) {
            message.addAcl(ImportableZnodes.aclEntry(entry));
        }
        return message;
    }
}
