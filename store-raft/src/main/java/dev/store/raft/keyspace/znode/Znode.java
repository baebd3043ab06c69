package dev.store.raft.keyspace.znode;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ChildrenRecord;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeStat;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node of ZooKeeper's tree.
 *
 * @param value the node's own record
 * @param owner the session of an ephemeral node; otherwise 0
 * @param created the number of children ever created
 * @param children the number of present children
 * @param childZxid the revision at which a child was last created or deleted; 0 if there has been none
 */
public record Znode(ZnodeRecord value, long owner, int created, int children, long childZxid) {
    private static final ZnodeRecord EMPTY = ZnodeRecord.newBuilder()
            .setMode(ZnodeType.ZNODE_TYPE_PERSISTENT)
            .setData(ByteString.EMPTY)
            .build();

    private static final ZnodeRecord READ_ONLY = EMPTY.toBuilder()
            .addAcl(ZnodeAcl.newBuilder().setPermissions(ZnodeAcls.READ).setIdentity(ZnodeAcls.ANYONE))
            .setAversion(-1)
            .build();

    /**
     * The nodes of an empty tree, by path. They have no records until they change. The configuration stays empty, as on a
     * standalone ZooKeeper, because Curator would replace its list of servers with it.
     */
    public static final SortedMap<String, Znode> BUILT_IN = builtIn();

    private static SortedMap<String, Znode> builtIn() {
        SortedMap<String, Znode> nodes = new TreeMap<>();
        nodes.put(ZnodePaths.ROOT, new Znode(EMPTY, 0, 0, 1, 0));
        nodes.put(ZnodePaths.SYSTEM, new Znode(EMPTY, 0, 0, 2, 0));
        nodes.put(ZnodePaths.CONFIG, new Znode(READ_ONLY, 0, 0, 0, 0));
        nodes.put(ZnodePaths.QUOTA, new Znode(EMPTY, 0, 0, 0, 0));
        return Collections.unmodifiableSortedMap(nodes);
    }

    /** The node with a stored record, and with the children of an earlier state if there is one. */
    public static Znode of(KeyRecord stored, @Nullable Znode before) {
        ZnodeRecord value = ZnodeKeys.parse(ZnodeRecord.parser(), stored);
        return before == null
                ? new Znode(value, stored.leaseId(), 0, 0, 0)
                : new Znode(value, stored.leaseId(), before.created, before.children, before.childZxid);
    }

    /** Returns a copy with a stored children record; null if the node has never had a child. */
    public Znode withChildren(@Nullable KeyRecord stored) {
        if (stored == null) {
            return new Znode(value, owner, 0, 0, 0);
        }
        ChildrenRecord counts = ZnodeKeys.parse(ChildrenRecord.parser(), stored);
        long pzxid = counts.getPzxid() == 0 ? stored.modRevision() : counts.getPzxid();
        return new Znode(value, owner, counts.getCreated(), counts.getPresent(), pzxid);
    }

    Znode with(ZnodeRecord.Builder other) {
        return new Znode(other.build(), owner, created, children, childZxid);
    }

    Znode withChildCreated(long revision) {
        return new Znode(value, owner, created + 1, children + 1, revision);
    }

    Znode withChildDeleted(long revision) {
        return new Znode(value, owner, created, children - 1, revision);
    }

    /** The revision at which the list of children last changed, or the node was created. */
    public long pzxid() {
        return childZxid == 0 ? value.getCzxid() : childZxid;
    }

    /** Whether this is a container or TTL node that should be deleted at a time, in ms since 1970. */
    public boolean isExpired(long nowMs) {
        return children == 0
                && switch (value.getMode()) {
                    case ZNODE_TYPE_CONTAINER -> childZxid != 0;
                    case ZNODE_TYPE_TTL -> nowMs - value.getMtime() > value.getTtlMs();
                    case ZNODE_TYPE_PERSISTENT, ZNODE_TYPE_EPHEMERAL, ZNODE_TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
                };
    }

    public ZnodeStat stat() {
        return ZnodeStat.newBuilder()
                .setCzxid(value.getCzxid())
                .setMzxid(value.getMzxid())
                .setCtime(value.getCtime())
                .setMtime(value.getMtime())
                .setVersion(value.getVersion())
                // The creations plus the deletions.
                .setCversion(2 * created - children)
                .setAversion(value.getAversion())
                .setEphemeralOwner(owner)
                .setDataLength(value.getData().size())
                .setNumChildren(children)
                .setPzxid(pzxid())
                .build();
    }
}
