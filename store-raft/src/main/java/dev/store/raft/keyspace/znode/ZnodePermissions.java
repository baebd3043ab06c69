package dev.store.raft.keyspace.znode;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.HeldGrant;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import java.util.List;

/**
 * Applies Store's permissions to ZooKeeper's tree. A path counts as the name of a key. A permission on the prefix
 * {@code /app/} also covers the node {@code /app}, so that one grant covers a chroot but not {@code /application}.
 */
public record ZnodePermissions(PermissionSet granted, String namespace) {
    private static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;

    /** Fails unless the caller may open a session. */
    public void requireSession() {
        granted.requireSome(KEYS, namespace);
    }

    /** Fails unless the caller may read a node's data and ACL. Curator reads the empty configuration by itself. */
    public void requireRead(String path) {
        if (path.equals(ZnodePaths.CONFIG)) {
            requireSession();
        } else {
            require(AccessAction.ACCESS_ACTION_READ, path);
        }
    }

    /** Fails unless the caller may list a node's children. A partial list would break locks and elections. */
    public void requireList(String path) {
        granted.require(RequiredPermission.read(KEYS, namespace, prefix(ZnodePaths.below(path))));
    }

    /**
     * Fails unless the caller may know a node's Stat and when it changes. Clients test the ancestors of their nodes before
     * they create them, so a permission on any descendant is enough.
     */
    public void requireStat(String path) {
        if (!allowsSomeBelow(AccessAction.ACCESS_ACTION_READ, path)) {
            requireRead(path);
        }
    }

    /** Whether a grant allows an action on at least one path below a node. */
    public boolean allowsSomeBelow(AccessAction action, String path) {
        NameRange below = prefix(ZnodePaths.below(path));
        for (HeldGrant grant : granted.grants()) {
            if (grant.appliesTo(action, KEYS, namespace) && grant.names().overlaps(below)) {
                return true;
            }
        }
        return false;
    }

    /** Fails unless the caller may run all operations of a request. */
    public void require(ZnodeTxn txn) {
        for (ZnodeOp op : txn.getOpsList()) {
            if (op.getSequential()) {
                granted.require(RequiredPermission.write(KEYS, namespace, prefix(op.getZnode())));
            } else if (op.getType() == ZnodeOp.Type.TYPE_CHECK) {
                requireStat(op.getZnode());
            } else {
                require(AccessAction.ACCESS_ACTION_WRITE, op.getZnode());
            }
        }
    }

    /** Fails unless the caller may send a command. The password or the attachment authorizes the other actions. */
    public void require(ZnodeCommand command) {
        if (command.hasOpen()) {
            requireSession();
        }
        command.getWrites().getTxnsList().forEach(this::require);
    }

    /** Whether the caller is exempt from a node's ACL, like ZooKeeper's super user. */
    public boolean isSuperUser(String path) {
        return allows(AccessAction.ACCESS_ACTION_MANAGE, path) || allows(AccessAction.ACCESS_ACTION_MANAGE, path + "/");
    }

    private void require(AccessAction action, String path) {
        if (!allows(action, path + "/")) {
            granted.require(of(action, path));
        }
    }

    private boolean allows(AccessAction action, String name) {
        return granted.allows(of(action, name));
    }

    private RequiredPermission of(AccessAction action, String name) {
        return new RequiredPermission(List.of(action), KEYS, namespace, NameRange.of(name));
    }

    private static NameRange prefix(String prefix) {
        return NameRange.prefix(ByteString.copyFromUtf8(prefix));
    }
}
