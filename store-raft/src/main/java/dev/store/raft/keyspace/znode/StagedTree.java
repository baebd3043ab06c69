package dev.store.raft.keyspace.znode;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.request.TxnEvaluator;
import dev.store.raft.v1.ChildrenRecord;
import dev.store.raft.v1.MultiRecord;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tree as one request sees it, including the request's own changes. A revision can change each record only once, but a
 * multi can change a node many times. So the changes are collected here, and only the net change is written.
 */
public final class StagedTree {
    private final RecordSource records;
    private final Scope scope;
    private final long revision;

    /** The nodes that were read, by path. Parents therefore come before their children. */
    private final Map<String, Entry> entries = new TreeMap<>();

    private final List<ZnodeOp> watchedOps = new ArrayList<>();
    private long loadedBytes;
    private boolean imports;

    /** A node before and after the request; null if it does not exist. */
    private static final class Entry {
        boolean stored;
        boolean hadChildren;
        boolean changed;
        boolean countsImported;
        int bytes;

        @Nullable
        Znode node;
    }

    /** @param revision the revision that the changes will get */
    public StagedTree(RecordSource records, Scope scope, long revision) {
        this.records = records;
        this.scope = scope;
        this.revision = revision;
    }

    long revision() {
        return revision;
    }

    /** The size of the records that this object holds. */
    public long loadedBytes() {
        return loadedBytes;
    }

    /** The node with a path; null if there is none. */
    public @Nullable Znode find(String path) {
        return ZnodePaths.isStorable(path) ? entry(path).node : null;
    }

    private Entry entry(String path) {
        return entries.computeIfAbsent(path, this::load);
    }

    private Entry load(String path) {
        Entry entry = new Entry();
        KeyRecord stored = records.get(scope.key(ZnodeKeys.node(path)));
        Znode builtIn = Znode.BUILT_IN.get(path);
        Znode node = stored == null ? builtIn : Znode.of(stored, builtIn);
        KeyRecord children =
                node == null || node.owner() != 0 ? null : records.get(scope.key(ZnodeKeys.children(path)));
        entry.node = node == null || children == null ? node : node.withChildren(children);
        entry.stored = stored != null;
        entry.hadChildren = children != null;
        entry.bytes = stored == null ? 0 : stored.value().size();
        loadedBytes += entry.bytes;
        return entry;
    }

    void create(String path, Znode node) {
        set(path, node);
        Entry parent = entry(ZnodePaths.parent(path));
        parent.node = Objects.requireNonNull(parent.node).withChildCreated(revision);
        watch(ZnodeOp.Type.TYPE_CREATE, path, node.value().getAclList());
    }

    void setData(String path, Znode node) {
        set(path, node);
        watch(ZnodeOp.Type.TYPE_SET_DATA, path, List.of());
    }

    void delete(String path) {
        set(path, null);
        Entry entry = entry(path);
        loadedBytes -= entry.bytes;
        entry.bytes = 0;
        Entry parent = entry(ZnodePaths.parent(path));
        parent.node = Objects.requireNonNull(parent.node).withChildDeleted(revision);
        watch(ZnodeOp.Type.TYPE_DELETE, path, List.of());
    }

    /** Sets the sequence counter and the pzxid of an existing node. */
    void importCounts(String path, int created, long childZxid) {
        Entry entry = entry(path);
        Znode node = Objects.requireNonNull(entry.node);
        entry.node = new Znode(node.value(), node.owner(), created, node.children(), childZxid);
        entry.countsImported = childZxid != 0;
        imports = true;
    }

    /** Replaces a node without a watch event. */
    void set(String path, @Nullable Znode node) {
        Entry entry = entry(path);
        entry.node = node;
        entry.changed = true;
    }

    private void watch(ZnodeOp.Type type, String path, List<ZnodeAcl> acl) {
        watchedOps.add(
                ZnodeOp.newBuilder().setType(type).setZnode(path).addAllAcl(acl).build());
    }

    /** Writes the net change of each record. */
    public void writeTo(TxnEvaluator.Effects effects) {
        entries.forEach((path, entry) -> {
            Znode node = entry.node;
            if (entry.changed && node != null) {
                put(effects, ZnodeKeys.node(path), node.value(), node.owner());
            } else if (entry.changed && entry.stored) {
                delete(effects, ZnodeKeys.node(path));
            }
            if (node != null && (node.childZxid() == revision || entry.countsImported)) {
                ChildrenRecord.Builder counts = ChildrenRecord.newBuilder()
                        .setCreated(node.created())
                        .setPresent(node.children())
                        .setPzxid(node.childZxid() == revision ? 0 : node.childZxid());
                put(effects, ZnodeKeys.children(path), counts.build(), 0);
            } else if (entry.hadChildren && (node == null || node.childZxid() == 0)) {
                delete(effects, ZnodeKeys.children(path));
            }
        });
        // Watches recognize a single change by its zxids, unless those are imported.
        if (watchedOps.size() > (imports ? 0 : 1)) {
            put(
                    effects,
                    ZnodeKeys.MULTI,
                    MultiRecord.newBuilder().addAllOps(watchedOps).build(),
                    0);
        }
    }

    /** Updates the parents of the ephemeral nodes that the end of a lease has deleted, given all its scoped keys. */
    public static void updateParents(
            List<ByteString> deleted, RecordSource records, Scope scope, TxnEvaluator.Effects effects) {
        Map<String, Integer> lost = new TreeMap<>();
        ByteString nodes = scope.key(RecordKey.of(RecordKind.ZNODE));
        for (ByteString key : deleted) {
            if (key.startsWith(nodes)) {
                lost.merge(ZnodePaths.parent(ZnodeKeys.path(ScopedKey.key(key))), 1, Integer::sum);
            }
        }
        lost.forEach((parent, count) -> {
            ByteString key = ZnodeKeys.children(parent);
            ChildrenRecord before =
                    ZnodeKeys.parse(ChildrenRecord.parser(), Objects.requireNonNull(records.get(scope.key(key))));
            put(
                    effects,
                    key,
                    before.toBuilder()
                            .clearPzxid()
                            .setPresent(before.getPresent() - count)
                            .build(),
                    0);
        });
    }

    private static void put(TxnEvaluator.Effects effects, ByteString key, Message value, long lease) {
        effects.put(Put.newBuilder()
                .setKey(key)
                .setValue(value.toByteString())
                .setLeaseId(lease)
                .build());
    }

    private static void delete(TxnEvaluator.Effects effects, ByteString key) {
        effects.delete(Delete.newBuilder()
                .setKeys(KeySelector.newBuilder().setKey(key))
                .build());
    }
}
