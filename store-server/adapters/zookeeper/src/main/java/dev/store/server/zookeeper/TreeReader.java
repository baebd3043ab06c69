package dev.store.server.zookeeper;

import static dev.store.raft.keyspace.znode.ZnodeException.require;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.keyspace.znode.ZnodeException;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.ZnodeAcl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Serves one read or watch request, while the monitor of the {@link ZnodeTree} is held. */
record TreeReader(Znodes nodes, WatchTable watches, ZnodeTree.Holder connection, ClientIdentity client) {
    /** Bounds the response to a multi of reads. Java clients accept only 1 MiB by default. */
    private static final int MULTI_READ_BYTES = 16 << 20;

    /** The zxid of an event whose change is not known. */
    private static final long NO_ZXID = -1;

    /**
     * Returns the body of the response.
     *
     * @throws ZnodeException if the response is an error
     * @throws StoreException if a watch exceeds a limit
     */
    ByteString read(Request.Body request) {
        JuteWriter out = new JuteWriter();
        if (request instanceof Request.Read read) {
            read(read, out);
        } else if (request instanceof Request.MultiRead multi) {
            // Repeated reads share their result, because checking a long ACL again and again would hold the monitor.
            Map<Request.Read, ByteString> results = new HashMap<>();
            for (Request.Read read : multi.reads()) {
                out.writeRaw(results.computeIfAbsent(read, this::readInMulti));
                require(out.size() <= MULTI_READ_BYTES, ZnodeError.BAD_ARGUMENTS);
            }
            out.writeMultiEnd();
        } else if (request instanceof Request.AddWatch add) {
            require(add.mode() == 0 || add.mode() == 1, ZnodeError.BAD_ARGUMENTS);
            watchIf(true, resolve(add.path()), add.mode() == 0 ? WatchTable.PERSISTENT : WatchTable.RECURSIVE);
            out.writeInt(0);
        } else if (request instanceof Request.FindWatches find) {
            String path = resolve(find.path());
            int kinds = watchKinds(find.type());
            require(watches.contains(connection.watcher(), path, kinds), ZnodeError.NO_WATCHER);
            watches.remove(connection.watcher(), path, find.remove() ? kinds : 0);
        } else if (request instanceof Request.SetWatches previous) {
            setWatches(previous);
        }
        return out.toByteString();
    }

    private void read(Request.Read read, JuteWriter out) {
        String path = resolve(read.path());
        boolean watch = read.watch();
        switch (read.op()) {
            case EXISTS -> {
                require(path.indexOf('\0') < 0, ZnodeError.BAD_ARGUMENTS);
                watchIf(watch && nodes.find(path) == null, path, WatchTable.DATA);
                out.writeStat(readable(path, ZnodeAcls.READ).stat());
                watchIf(watch, path, WatchTable.DATA);
            }
            case GET_DATA -> {
                Znode node = readable(path, ZnodeAcls.READ);
                watchIf(watch, path, WatchTable.DATA);
                out.writeBuffer(node.value().hasData() ? node.value().getData() : null)
                        .writeStat(node.stat());
            }
            case GET_CHILDREN, GET_CHILDREN2 -> {
                Znode node = readable(path, ZnodeAcls.READ);
                watchIf(watch, path, WatchTable.CHILDREN);
                out.writeRaw(nodes.listing(path));
                if (read.op() == OpCode.GET_CHILDREN2) {
                    out.writeStat(node.stat());
                }
            }
            case GET_ACL -> getAcl(path, out);
            case GET_ALL_CHILDREN_NUMBER -> {
                readable(path, ZnodeAcls.READ);
                out.writeInt(nodes.countDescendants(path));
            }
            case GET_EPHEMERALS -> getEphemerals(path, out);
            default -> throw new IllegalArgumentException("read: " + read.op());
        }
    }

    /** As in ZooKeeper, the empty path names the root. */
    private static String resolve(String path) {
        require(ZnodePaths.fits(path), ZnodeError.BAD_ARGUMENTS);
        return path.isEmpty() ? ZnodePaths.ROOT : path;
    }

    private ByteString readInMulti(Request.Read read) {
        try {
            JuteWriter out = new JuteWriter().writeMultiResult(read.op());
            read(read, out);
            return out.toByteString();
        } catch (ZnodeException e) {
            return new JuteWriter().writeMultiError(e.error().code()).toByteString();
        }
    }

    /** The argument is the number of ZooKeeper's WatcherType. */
    private static int watchKinds(int type) {
        return switch (type) {
            case 1 -> WatchTable.CHILDREN;
            case 2 -> WatchTable.DATA;
            case 3 -> WatchTable.ANY;
            case 4 -> WatchTable.PERSISTENT;
            case 5 -> WatchTable.RECURSIVE;
            default -> throw new ZnodeException(ZnodeError.BAD_ARGUMENTS);
        };
    }

    private void getAcl(String path, JuteWriter out) {
        Znode node = readable(path, ZnodeAcls.READ | ZnodeAcls.ADMIN);
        List<ZnodeAcl> stored = AclRequests.withOwnToken(node.value().getAclList(), client.identities());
        List<ZnodeAcl> acl = AclRequests.shown(stored, client.isAllowed(path, stored, ZnodeAcls.ADMIN));
        out.writeInt(acl.size());
        acl.forEach(entry -> out.writeInt(entry.getPermissions())
                .writeString(entry.getIdentity().getScheme())
                .writeString(entry.getIdentity().getText()));
        out.writeStat(node.stat());
    }

    private void getEphemerals(String prefix, JuteWriter out) {
        boolean all = prefix.isBlank() || prefix.strip().equals(ZnodePaths.ROOT);
        out.writeStrings(nodes.ephemerals(connection.session().id()).stream()
                .filter(path -> (all || path.startsWith(prefix)) && client.maySee(path))
                .toList());
    }

    /** Triggers each watch whose node has changed since the client's last revision, and sets the others again. */
    private void setWatches(Request.SetWatches previous) {
        for (String path : previous.data()) {
            Znode node = nodes.find(path);
            boolean changed = node == null || node.value().getMzxid() > previous.zxid();
            resume(
                    path,
                    WatchTable.DATA,
                    changed,
                    node == null ? WatchEvent.Type.DELETED : WatchEvent.Type.DATA_CHANGED);
        }
        for (String path : previous.exist()) {
            resume(path, WatchTable.DATA, nodes.find(path) != null, WatchEvent.Type.CREATED);
        }
        for (String path : previous.child()) {
            Znode node = nodes.find(path);
            boolean changed = node == null || node.pzxid() > previous.zxid();
            resume(
                    path,
                    WatchTable.CHILDREN,
                    changed,
                    node == null ? WatchEvent.Type.DELETED : WatchEvent.Type.CHILDREN_CHANGED);
        }
        previous.persistent().forEach(path -> watchIf(true, path, WatchTable.PERSISTENT));
        previous.recursive().forEach(path -> watchIf(true, path, WatchTable.RECURSIVE));
    }

    private void resume(String path, int kind, boolean changed, WatchEvent.Type type) {
        if (changed) {
            // Any client can name any path here, so the node's ACL must withhold the event. A deleted node has no ACL.
            Znode node = nodes.find(path);
            List<ZnodeAcl> acl = node == null ? List.of() : node.value().getAclList();
            connection.watcher().send(WatchEvent.of(type, path, NO_ZXID, acl));
        } else {
            watchIf(true, path, kind);
        }
    }

    private void watchIf(boolean wanted, String path, int kind) {
        if (wanted && ZnodePaths.fits(path)) {
            watches.add(connection.watcher(), path, kind);
        }
    }

    /** Returns a node on which the client has one of these permissions. */
    private Znode readable(String path, int permissions) {
        Znode node = nodes.find(path);
        if (node == null) {
            throw new ZnodeException(ZnodeError.NO_NODE);
        }
        require(client.isAllowed(path, node.value().getAclList(), permissions), ZnodeError.NO_AUTH);
        return node;
    }
}
