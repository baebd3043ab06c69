package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeAcl;
import java.util.List;

/**
 * A watch event, which all its receivers share.
 *
 * @param watched the path of the watch, which for a recursive watch can be an ancestor
 * @param acl the stored ACL of the node, which a receiver must be allowed to read
 * @param frame the serialized event
 */
record WatchEvent(String watched, String path, long zxid, List<ZnodeAcl> acl, ByteString frame) {
    private static final int XID = -1;
    private static final int SYNC_CONNECTED = 3;

    /** The kinds of events, and the watches on the node itself that each triggers. */
    enum Type {
        CREATED(1, WatchTable.DATA | WatchTable.PERSISTENT | WatchTable.RECURSIVE),
        DELETED(2, WatchTable.DATA | WatchTable.CHILDREN | WatchTable.PERSISTENT | WatchTable.RECURSIVE),
        DATA_CHANGED(3, WatchTable.DATA | WatchTable.PERSISTENT | WatchTable.RECURSIVE),
        CHILDREN_CHANGED(4, WatchTable.CHILDREN | WatchTable.PERSISTENT);

        final int code;
        final int triggers;

        Type(int code, int triggers) {
            this.code = code;
            this.triggers = triggers;
        }
    }

    static WatchEvent of(Type type, String path, long zxid, List<ZnodeAcl> acl) {
        JuteWriter body =
                new JuteWriter().writeInt(type.code).writeInt(SYNC_CONNECTED).writeString(path);
        return new WatchEvent(
                path, path, zxid, acl, JuteWriter.response(XID, zxid, ZnodeError.OK, body.toByteString()));
    }

    /** The same event, for a watch on an ancestor. */
    WatchEvent forWatchOn(String ancestor) {
        return new WatchEvent(ancestor, path, zxid, acl, frame);
    }
}
