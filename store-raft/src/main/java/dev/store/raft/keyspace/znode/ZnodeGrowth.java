package dev.store.raft.keyspace.znode;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeTxn;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * How much the writes of a command may add to the tree, for quotas and memory limits. A multi is atomic, so it counts with its
 * net growth. The space that one request frees does not count for another, which can succeed without it.
 *
 * @param nodes the number of additional nodes
 * @param bytes the additional size
 */
public record ZnodeGrowth(int nodes, long bytes) {
    /** About the size of a node's revisions, times and versions. */
    private static final int STAT_BYTES = 24;

    private static final String ANY_SUFFIX = "0000000000";
    private static final ZnodeRecord EMPTY = content(ByteString.EMPTY, List.of(), ZnodeType.ZNODE_TYPE_PERSISTENT);

    /**
     * Estimates the growth of the stored records.
     *
     * @param present returns the node with a path, or null if there is none or it is not known
     */
    public static ZnodeGrowth of(ZnodeCommand command, Function<String, @Nullable Znode> present) {
        return of(command, present, ZnodeGrowth::storedBytes);
    }

    /** Estimates the growth with another size of a node. The function gets the path, and the data, ACL and mode. */
    public static ZnodeGrowth of(
            ZnodeCommand command,
            Function<String, @Nullable Znode> present,
            ToLongBiFunction<String, ZnodeRecord> size) {
        // The state of these nodes depends on the outcome of earlier requests.
        Set<String> uncertain = new TreeSet<>();
        int nodes = 0;
        long bytes = 0;
        for (ZnodeTxn txn : command.getWrites().getTxnsList()) {
            ZnodeGrowth net = net(txn, path -> uncertain.contains(path) ? null : present.apply(path), size);
            nodes += Math.max(0, net.nodes);
            bytes += Math.max(0, net.bytes);
            txn.getOpsList().forEach(op -> uncertain.add(op.getZnode()));
        }
        return new ZnodeGrowth(nodes, bytes);
    }

    /** The growth if a request succeeds. A node that it changes has then existed, so an unknown one counts as empty. */
    private static ZnodeGrowth net(
            ZnodeTxn txn, Function<String, @Nullable Znode> present, ToLongBiFunction<String, ZnodeRecord> size) {
        if (txn.getOpsList().stream().noneMatch(ZnodeGrowth::isPut) || ensuresPath(txn, present)) {
            return new ZnodeGrowth(0, 0);
        }
        Map<String, ZnodeRecord> written = new TreeMap<>();
        int nodes = 0;
        long bytes = 0;
        for (ZnodeOp op : txn.getOpsList()) {
            boolean creates = op.getType() == ZnodeOp.Type.TYPE_CREATE;
            boolean deletes = op.getType() == ZnodeOp.Type.TYPE_DELETE;
            String path = op.getZnode();
            if (creates && op.getSequential()) {
                bytes += size.applyAsLong(path + ANY_SUFFIX, after(op, EMPTY));
            } else if (deletes || isPut(op)) {
                ZnodeRecord before =
                        creates ? EMPTY : written.computeIfAbsent(path, same -> content(present.apply(same)));
                ZnodeRecord after = after(op, before);
                written.put(path, after);
                bytes += (deletes ? 0 : size.applyAsLong(path, after)) - (creates ? 0 : size.applyAsLong(path, before));
            }
            nodes += (creates ? 1 : 0) - (deletes ? 1 : 0);
        }
        return new ZnodeGrowth(nodes, bytes);
    }

    /** A lone create of an existing node is how clients ensure a path, and must get its usual error. */
    private static boolean ensuresPath(ZnodeTxn txn, Function<String, @Nullable Znode> present) {
        ZnodeOp op = txn.getOps(0);
        return txn.getOpsCount() == 1
                && op.getType() == ZnodeOp.Type.TYPE_CREATE
                && !op.getSequential()
                && present.apply(op.getZnode()) != null;
    }

    private static ZnodeRecord content(@Nullable Znode node) {
        return node == null
                ? EMPTY
                : content(
                        node.value().getData(),
                        node.value().getAclList(),
                        node.value().getMode());
    }

    private static ZnodeRecord content(ByteString data, List<ZnodeAcl> acl, ZnodeType mode) {
        return ZnodeRecord.newBuilder()
                .setData(data)
                .addAllAcl(acl)
                .setMode(mode)
                .build();
    }

    private static ZnodeRecord after(ZnodeOp op, ZnodeRecord before) {
        return switch (op.getType()) {
            case TYPE_CREATE -> content(op.getData(), op.getAclList(), op.getMode());
            case TYPE_SET_DATA -> content(op.getData(), before.getAclList(), before.getMode());
            case TYPE_SET_ACL -> content(before.getData(), op.getAclList(), before.getMode());
            case TYPE_DELETE, TYPE_CHECK, TYPE_EXPIRE, TYPE_UNSPECIFIED, UNRECOGNIZED -> EMPTY;
        };
    }

    private static long storedBytes(String path, ZnodeRecord content) {
        return (long) STAT_BYTES + CodedOutputStream.computeStringSizeNoTag(path) + content.getSerializedSize();
    }

    /** Whether an operation stores something. */
    public static boolean isPut(ZnodeOp op) {
        return switch (op.getType()) {
            case TYPE_CREATE, TYPE_SET_DATA, TYPE_SET_ACL -> true;
            case TYPE_DELETE, TYPE_CHECK, TYPE_EXPIRE, TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Reads a node for {@link #of}, without the counts of its children. */
    public static @Nullable Znode read(KeyspaceView view, Scope scope, String path) {
        return ZnodePaths.isStorable(path)
                ? view.get(scope.key(ZnodeKeys.node(path)), 0)
                        .map(stored -> Znode.of(stored, null))
                        .orElse(null)
                : null;
    }
}
