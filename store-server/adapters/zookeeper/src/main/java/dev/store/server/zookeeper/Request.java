package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.ZnodeTxn;
import java.util.List;
import java.util.stream.Stream;

/**
 * A decoded request of a ZooKeeper client.
 *
 * @param xid the client's number of the request, which the response repeats
 * @param memoryBytes the approximate memory of this object
 */
record Request(int xid, OpCode op, Body body, long memoryBytes) {
    /** The arguments of a request. */
    sealed interface Body {}

    /** A request that has no arguments, or whose arguments are ignored because it is refused. */
    record Empty() implements Body {}

    /** @param watch whether the read sets a one-time watch */
    record Read(OpCode op, String path, boolean watch) implements Body {}

    /** @param mode the number of ZooKeeper's AddWatchMode */
    record AddWatch(String path, int mode) implements Body {}

    /**
     * The arguments of checkWatches and removeWatches.
     *
     * @param type the number of ZooKeeper's WatcherType
     */
    record FindWatches(String path, int type, boolean remove) implements Body {}

    record MultiRead(List<Read> reads) implements Body {}

    /**
     * A write or a multi. Its ACLs are still as the client sent them.
     *
     * @param ops the code of each operation, which determines the form of its result
     */
    record Write(List<OpCode> ops, ZnodeTxn txn) implements Body {}

    record Auth(String scheme, ByteString credential) implements Body {
        /** Omits the credential. */
        @Override
        public String toString() {
            return scheme;
        }
    }

    /**
     * The watches that a client had on its previous connection.
     *
     * @param zxid the last revision that the client has seen
     */
    record SetWatches(
            long zxid,
            List<String> data,
            List<String> exist,
            List<String> child,
            List<String> persistent,
            List<String> recursive)
            implements Body {}

    /** Fails unless Store's permissions allow this request. Watch events are checked when they are sent. */
    void check(ZnodePermissions permissions) {
        switch (body) {
            case Write write -> permissions.require(write.txn);
            case MultiRead multi -> multi.reads.forEach(read -> check(read, permissions));
            case Read read -> check(read, permissions);
            case AddWatch watch -> permissions.requireStat(watch.path);
            case SetWatches watches ->
                Stream.of(watches.data, watches.exist, watches.child, watches.persistent, watches.recursive)
                        .flatMap(List::stream)
                        .forEach(permissions::requireStat);
            case Empty _, Auth _, FindWatches _ -> {}
        }
    }

    private static void check(Read read, ZnodePermissions permissions) {
        switch (read.op) {
            case GET_DATA, GET_ACL -> permissions.requireRead(read.path);
            case GET_CHILDREN, GET_CHILDREN2, GET_ALL_CHILDREN_NUMBER -> permissions.requireList(read.path);
            case EXISTS -> permissions.requireStat(read.path);
            case SYNC, GET_EPHEMERALS -> permissions.requireSession();
            default -> throw new IllegalArgumentException("read: " + read.op);
        }
    }
}
