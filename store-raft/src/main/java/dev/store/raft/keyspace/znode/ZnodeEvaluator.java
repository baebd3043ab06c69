package dev.store.raft.keyspace.znode;

import static dev.store.raft.keyspace.znode.ZnodeException.require;

import dev.store.api.Limits;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeOpResult;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.raft.v1.ZnodeTxnResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Evaluates one write request of a ZooKeeper client. The checks run in ZooKeeper's order, because a client sees only the
 * first that fails.
 */
public final class ZnodeEvaluator {
    private static final int SUFFIX_CHARACTERS = 10;

    private final StagedTree tree;
    private final Client client;
    private final long nowMs;

    /** The permission bits of the client on each node that was checked. No multi changes the ACL of an existing node. */
    private final Map<String, Integer> granted = new TreeMap<>();

    /**
     * The sender of a request.
     *
     * @param identities the identities that ACLs are matched against
     * @param permissions the grants of the caller's roles, whatever the mode of access control
     */
    public record Client(long sessionId, List<ZnodeIdentity> identities, ZnodePermissions permissions) {}

    /** @param nowMs the timestamp of the log entry */
    public ZnodeEvaluator(StagedTree tree, Client client, long nowMs) {
        this.tree = tree;
        this.client = client;
        this.nowMs = nowMs;
    }

    /** Evaluates the operations until one fails. The tree must be discarded if the result has an error. */
    public ZnodeTxnResult.Builder evaluate(ZnodeTxn txn) {
        ZnodeTxnResult.Builder result = ZnodeTxnResult.newBuilder();
        try {
            for (ZnodeOp op : txn.getOpsList()) {
                result.addOps(evaluate(op));
                require(tree.loadedBytes() <= Limits.ZNODE_MULTI_BYTES, ZnodeError.BAD_ARGUMENTS);
            }
        } catch (ZnodeException e) {
            result.setError(e.error().code());
        }
        return result;
    }

    private ZnodeOpResult.Builder evaluate(ZnodeOp op) {
        if (op.getError() != 0) {
            throw new ZnodeException(ZnodeError.of(op.getError()));
        }
        ZnodeOpResult.Builder result = ZnodeOpResult.newBuilder();
        String path = op.getZnode();
        switch (op.getType()) {
            case TYPE_CREATE -> create(op, result);
            case TYPE_DELETE -> delete(op);
            case TYPE_SET_DATA -> result.setStat(setData(op).stat());
            case TYPE_SET_ACL -> result.setStat(setAcl(op).stat());
            case TYPE_CHECK ->
                requireVersion(
                        op, permitted(valid(path), ZnodeAcls.READ).value().getVersion());
            case TYPE_EXPIRE -> {
                require(existing(path).isExpired(nowMs), ZnodeError.NOT_EMPTY);
                tree.delete(path);
            }
            case TYPE_UNSPECIFIED, UNRECOGNIZED -> throw new ZnodeException(ZnodeError.UNIMPLEMENTED);
        }
        return result;
    }

    private void create(ZnodeOp op, ZnodeOpResult.Builder result) {
        require(ZnodePaths.isStorable(op.getZnode()), ZnodeError.BAD_ARGUMENTS);
        String parentPath = ZnodePaths.parent(op.getZnode());
        Znode parent = permitted(parentPath, ZnodeAcls.CREATE);
        String suffix = op.getSequential() ? suffix(parent.created()) : "";
        String path = valid(op.getZnode() + suffix);
        require(tree.find(path) == null, ZnodeError.NODE_EXISTS);
        require(parent.owner() == 0, ZnodeError.NO_CHILDREN_FOR_EPHEMERALS);
        // ZooKeeper's own quotas would be stored but not enforced.
        require(!parentPath.equals(ZnodePaths.QUOTA), ZnodeError.UNIMPLEMENTED);
        ZnodeRecord.Builder value = ZnodeRecord.newBuilder()
                .addAllAcl(op.getAclList())
                .setMode(op.getMode())
                .setTtlMs(op.getTtlMs())
                .setCzxid(tree.revision())
                .setCtime(nowMs);
        long owner = op.getMode() == ZnodeType.ZNODE_TYPE_EPHEMERAL ? client.sessionId : 0;
        Znode node = new Znode(withData(value, op).build(), owner, 0, 0, 0);
        tree.create(path, node);
        granted.remove(path);
        result.setSuffix(suffix).setStat(node.stat());
    }

    /** Ten digits. Like ZooKeeper's, the counter turns negative after 2^31 - 1. */
    private static String suffix(int number) {
        String sign = number < 0 ? "-" : "";
        String digits = Long.toString(Math.abs((long) number));
        return sign + "0".repeat(Math.max(0, SUFFIX_CHARACTERS - sign.length() - digits.length())) + digits;
    }

    private void delete(ZnodeOp op) {
        String path = op.getZnode();
        require(ZnodePaths.isStorable(path) && !Znode.BUILT_IN.containsKey(path), ZnodeError.BAD_ARGUMENTS);
        permitted(ZnodePaths.parent(path), ZnodeAcls.DELETE);
        Znode node = existing(path);
        requireVersion(op, node.value().getVersion());
        require(node.children() == 0, ZnodeError.NOT_EMPTY);
        tree.delete(path);
    }

    private Znode setData(ZnodeOp op) {
        Znode node = permitted(valid(op.getZnode()), ZnodeAcls.WRITE);
        // Curator would take the data for a list of servers, and all its clients would move there.
        require(!op.getZnode().equals(ZnodePaths.CONFIG), ZnodeError.NO_AUTH);
        int version = requireVersion(op, node.value().getVersion());
        Znode changed = node.with(withData(node.value().toBuilder(), op).setVersion(version + 1));
        tree.setData(op.getZnode(), changed);
        return changed;
    }

    private Znode setAcl(ZnodeOp op) {
        Znode node = permitted(valid(op.getZnode()), ZnodeAcls.ADMIN);
        int version = requireVersion(op, node.value().getAversion());
        // A client that edits an ACL sends the other entries back without their holders, which it cannot see.
        List<ZnodeAcl> acl = ZnodeAcls.withHolders(
                op.getAclList(),
                node.value().getAclList().stream().map(ZnodeAcl::getIdentity).toList());
        Znode changed =
                node.with(node.value().toBuilder().clearAcl().addAllAcl(acl).setAversion(version + 1));
        tree.set(op.getZnode(), changed);
        return changed;
    }

    private ZnodeRecord.Builder withData(ZnodeRecord.Builder value, ZnodeOp op) {
        value.setMzxid(tree.revision()).setMtime(nowMs);
        return op.hasData() ? value.setData(op.getData()) : value.clearData();
    }

    private static String valid(String path) {
        require(ZnodePaths.isValid(path), ZnodeError.BAD_ARGUMENTS);
        return path;
    }

    private static int requireVersion(ZnodeOp op, int version) {
        require(op.getVersion() == -1 || op.getVersion() == version, ZnodeError.BAD_VERSION);
        return version;
    }

    private Znode existing(String path) {
        Znode node = tree.find(path);
        if (node == null) {
            throw new ZnodeException(ZnodeError.NO_NODE);
        }
        return node;
    }

    private Znode permitted(String path, int permission) {
        Znode node = existing(path);
        int bits = granted.computeIfAbsent(
                path, same -> ZnodeAcls.granted(node.value().getAclList(), client.identities));
        require((bits & permission) != 0 || client.permissions.isSuperUser(path), ZnodeError.NO_AUTH);
        return node;
    }
}
