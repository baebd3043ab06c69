package dev.store.server.compat.zookeeper;

import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeInfo;
import dev.store.api.v1.ZnodeStatus;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.v1.TokenHolder;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeStat;

/** Converts nodes of the tree to the messages of {@code store.v1}. */
public final class ZnodeMessages {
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
                .setStat(status(node.stat()));
    }

    /** A node with its data, and with its ACL but not the hashes of passwords. */
    static ZnodeInfo.Builder complete(String path, Znode node) {
        ZnodeInfo.Builder message = summary(path, node);
        if (node.value().hasData()) {
            message.setData(node.value().getData());
        }
        for (ZnodeAcl entry : AclRequests.shown(node.value().getAclList(), false)) {
            message.addAcl(aclEntry(entry));
        }
        return message;
    }

    /** A node with the hashes of its ACL, in the form that an import takes. */
    public static ImportedZnode importable(String path, Znode node) {
        ImportedZnode.Builder message = ImportedZnode.newBuilder()
                .setZnode(path)
                .setType(node.value().getMode())
                .setTtlMs(node.value().getTtlMs())
                .setStat(status(node.stat()))
                .setSequence(node.created());
        for (ZnodeAcl entry : node.value().getAclList()) {
            message.addAcl(aclEntry(entry));
            if (entry.getIdentity().hasHolder()) {
                TokenHolder holder = entry.getIdentity().getHolder();
                message.addHoldersBuilder()
                        .setEntry(aclEntry(entry))
                        .setPrincipal(holder.getPrincipal())
                        .addAllRoles(holder.getRolesList());
            }
        }
        return (node.value().hasData() ? message.setData(node.value().getData()) : message).build();
    }

    static ZnodeAclEntry.Builder aclEntry(ZnodeAcl entry) {
        return ZnodeAclEntry.newBuilder()
                .setScheme(entry.getIdentity().getScheme())
                .setId(entry.getIdentity().getText())
                .setPermissions(entry.getPermissions());
    }

    private static ZnodeStatus.Builder status(ZnodeStat stat) {
        return ZnodeStatus.newBuilder()
                .setCzxid(stat.getCzxid())
                .setMzxid(stat.getMzxid())
                .setPzxid(stat.getPzxid())
                .setCtimeMs(stat.getCtime())
                .setMtimeMs(stat.getMtime())
                .setVersion(stat.getVersion())
                .setCversion(stat.getCversion())
                .setAversion(stat.getAversion())
                .setEphemeralOwner(stat.getEphemeralOwner())
                .setDataLength(stat.getDataLength())
                .setNumChildren(stat.getNumChildren());
    }
}
