package dev.store.raft.keyspace.znode;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ZnodeStatus;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeRecord;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stages the znodes of an import, with the Stat that they have in their source. */
public final class ZnodeImporter {
    /** The zxid that stands for the revision of the import. */
    public static final long THIS_WRITE = -1;

    private final StagedTree tree;
    private final String root;
    private final boolean live;
    private final ZnodePermissions permissions;

    /** @param permissions the grants of the caller's roles, whatever the mode of access control */
    public ZnodeImporter(StagedTree tree, ImportBatch batch, ZnodePermissions permissions) {
        this.tree = tree;
        this.root = batch.getScope().getZnode();
        this.live = batch.getLive();
        this.permissions = permissions;
    }

    /** Creates, replaces or deletes one node. The tree must be discarded if this fails. */
    public void stage(ImportedZnode wanted, List<ZnodeAcl> acl) {
        String path = wanted.getZnode();
        Znode present = tree.find(path);
        if (!meetsCondition(wanted, present)) {
            throw conflict(path, "has changed");
        }
        requireAcls(wanted, tree::find, permissions);
        if (!wanted.getDelete()) {
            put(wanted, record(wanted, acl, tree.revision()), present);
        } else if (present != null) {
            if (present.children() > 0) {
                throw conflict(path, "has children");
            }
            changeChild(path, () -> tree.delete(path));
        }
        if (tree.loadedBytes() > Limits.ZNODE_MULTI_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "znodes: they and their parents hold more than " + Limits.ZNODE_MULTI_BYTES
                            + " bytes (expected: a smaller batch)");
        }
    }

    private static boolean meetsCondition(ImportedZnode wanted, @Nullable Znode present) {
        if (present == null) {
            return !wanted.hasExpected() || wanted.getMayHaveExpired();
        }
        return wanted.hasExpected()
                && present.owner() == 0
                && present.value().getMzxid() == wanted.getExpected().getMzxid()
                && present.value().getAversion() == wanted.getExpected().getAversion();
    }

    /** Fails if the ACL of an existing node or of its parent forbids a change. */
    public static void requireAcls(
            ImportedZnode wanted, Function<String, @Nullable Znode> nodes, ZnodePermissions permissions) {
        boolean replaces = !wanted.getDelete() && nodes.apply(wanted.getZnode()) != null;
        String path = replaces ? wanted.getZnode() : ZnodePaths.parent(wanted.getZnode());
        int needed =
                replaces ? ZnodeAcls.WRITE | ZnodeAcls.ADMIN : wanted.getDelete() ? ZnodeAcls.DELETE : ZnodeAcls.CREATE;
        Znode node = nodes.apply(path);
        if (node != null) {
            requireAcl(path, node, needed, permissions);
        }
    }

    /** Fails unless a node's ACL gives these permission bits to everyone, or the caller is exempt from it. */
    public static void requireAcl(String path, Znode node, int needed, ZnodePermissions permissions) {
        if ((ZnodeAcls.granted(node.value().getAclList(), List.of()) & needed) != needed
                && !permissions.isSuperUser(path)) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    "the ACL of " + path
                            + " denies this (expected: a token with manage on that path, even if access control is off)");
        }
    }

    private void put(ImportedZnode wanted, ZnodeRecord value, @Nullable Znode present) {
        String path = wanted.getZnode();
        Znode node = new Znode(value, 0, 0, present == null ? 0 : present.children(), 0);
        if (present == null) {
            changeChild(path, () -> tree.create(path, node));
        } else if (present.value().getMzxid() != value.getMzxid()
                || !present.value().getData().equals(value.getData())) {
            tree.setData(path, node);
        } else {
            tree.set(path, node);
        }
        if (live && present != null) {
            // Clients may have created children since the caller read the counter, which wraps around.
            boolean rises = wanted.getSequence() - present.created() > 0;
            tree.importCounts(
                    path,
                    rises ? wanted.getSequence() : present.created(),
                    rises ? tree.revision() : present.childZxid());
            return;
        }
        long pzxid = zxid(wanted.getStat().getPzxid(), tree.revision());
        // A node that has never had a child has no children record, which keeps a new container from expiring.
        boolean keepsRecord = present != null && present.childZxid() != 0 && present.children() > 0;
        boolean childless = !keepsRecord && wanted.getSequence() == 0 && pzxid == value.getCzxid();
        tree.importCounts(path, wanted.getSequence(), childless ? 0 : Math.max(1, pzxid));
    }

    /** The counter and the pzxid of a parent within the subtree come from the source, where they already include this change. */
    private void changeChild(String path, Runnable change) {
        String parentPath = ZnodePaths.parent(path);
        Znode parent = tree.find(parentPath);
        if (parent == null || parent.owner() != 0) {
            throw conflict(parentPath, "is missing or ephemeral");
        }
        change.run();
        if (!live && !path.equals(root)) {
            tree.importCounts(parentPath, parent.created(), Math.max(1, parent.pzxid()));
        }
    }

    /** The record that an import at a revision stores. */
    public static ZnodeRecord record(ImportedZnode node, List<ZnodeAcl> acl, long revision) {
        ZnodeStatus stat = node.getStat();
        ZnodeRecord.Builder value = ZnodeRecord.newBuilder()
                .addAllAcl(acl)
                .setMode(node.getType())
                .setTtlMs(node.getTtlMs())
                .setCzxid(zxid(stat.getCzxid(), revision))
                .setMzxid(zxid(stat.getMzxid(), revision))
                .setCtime(stat.getCtimeMs())
                .setMtime(stat.getMtimeMs())
                .setVersion(stat.getVersion())
                .setAversion(stat.getAversion());
        return (node.hasData() ? value.setData(node.getData()) : value).build();
    }

    private static long zxid(long given, long revision) {
        return given == THIS_WRITE ? revision : given;
    }

    private static StoreException conflict(String path, String problem) {
        return new StoreException(
                ErrorCode.VERSION_CONFLICT, "znode: " + path + " " + problem + "; nothing was imported");
    }
}
