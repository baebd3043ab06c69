package dev.store.server.keys.imports;

import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeStatus;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.v1.TokenHolder;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeStat;

/** Converts nodes of ZooKeeper's tree to the messages that an import takes. */
public final class ImportableZnodes {
    private ImportableZnodes() {}

    /** A node with the hashes of its ACL, in the form that an import takes. */
    public static ImportedZnode of(String path, Znode node) {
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

    public static ZnodeAclEntry.Builder aclEntry(ZnodeAcl entry) {
        return ZnodeAclEntry.newBuilder()
                .setScheme(entry.getIdentity().getScheme())
                .setId(entry.getIdentity().getText())
                .setPermissions(entry.getPermissions());
    }

    public static ZnodeStatus.Builder status(ZnodeStat stat) {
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
