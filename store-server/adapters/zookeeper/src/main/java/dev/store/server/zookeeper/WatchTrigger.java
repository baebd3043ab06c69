package dev.store.server.zookeeper;

import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.MultiRecord;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.server.kernel.records.RecordChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Triggers the watches for one revision, in ZooKeeper's order. The nodes must not include the revision yet. */
final class WatchTrigger {
    private final Znodes before;
    private final WatchTable watches;
    private final long revision;

    /** The ACLs of the nodes that the revision has created so far. */
    private final Map<String, List<ZnodeAcl>> created = new HashMap<>();

    WatchTrigger(Znodes before, WatchTable watches, long revision) {
        this.before = before;
        this.watches = watches;
        this.revision = revision;
    }

    void trigger(List<RecordChange> changes) {
        RecordChange last = changes.get(changes.size() - 1);
        if (last.kind() == RecordKind.ZNODE_MULTI && last.current() != null) {
            ZnodeKeys.parse(MultiRecord.parser(), last.current())
                    .getOpsList()
                    .forEach(op -> trigger(op.getType(), op.getZnode(), op.getAclList()));
            return;
        }
        for (RecordChange change : changes) {
            if (change.kind() == RecordKind.ZNODE) {
                trigger(ZnodeKeys.path(change.key()), change.current());
            }
        }
    }

    private void trigger(String path, @Nullable KeyRecord stored) {
        if (stored == null) {
            trigger(ZnodeOp.Type.TYPE_DELETE, path, List.of());
            return;
        }
        ZnodeRecord value = ZnodeKeys.parse(ZnodeRecord.parser(), stored);
        if (value.getCzxid() == revision) {
            trigger(ZnodeOp.Type.TYPE_CREATE, path, value.getAclList());
        } else if (value.getMzxid() == revision) {
            trigger(ZnodeOp.Type.TYPE_SET_DATA, path, List.of());
        }
    }

    private void trigger(ZnodeOp.Type op, String path, List<ZnodeAcl> newAcl) {
        if (op == ZnodeOp.Type.TYPE_SET_DATA) {
            send(WatchEvent.Type.DATA_CHANGED, path);
            return;
        }
        if (op == ZnodeOp.Type.TYPE_CREATE) {
            created.put(path, newAcl);
        }
        send(op == ZnodeOp.Type.TYPE_CREATE ? WatchEvent.Type.CREATED : WatchEvent.Type.DELETED, path);
        send(WatchEvent.Type.CHILDREN_CHANGED, ZnodePaths.parent(path));
    }

    private void send(WatchEvent.Type type, String path) {
        List<ZnodeAcl> acl = created.get(path);
        watches.trigger(
                type,
                path,
                revision,
                acl != null
                        ? acl
                        : Objects.requireNonNull(before.find(path)).value().getAclList());
    }
}
