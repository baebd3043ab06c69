package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.server.kernel.records.RecordAge;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The nodes of the tree in memory. The monitor of the {@link ZnodeTree} guards it. */
final class Znodes {
    private static final ByteString NO_CHILDREN = new JuteWriter().writeInt(0).toByteString();

    private final Map<String, Entry> byPath = new HashMap<>();
    private final Map<Long, Set<String>> ephemerals = new HashMap<>();

    /** The paths of containers and TTL nodes. */
    private final Set<String> expirable = new HashSet<>();

    private long heldBytes;

    private static final class Entry {
        Znode node;
        int descendants;

        /** Null for the root, and once the node is deleted. */
        @Nullable
        Entry parent;

        /** The names of the children; null if there are none. */
        @Nullable
        Set<String> children;

        /** The serialized names, which all readers share until the next change. */
        @Nullable
        ByteString listing;

        Entry(Znode node) {
            this.node = node;
        }
    }

    Znodes() {
        Znode.BUILT_IN.forEach(this::put);
    }

    int size() {
        return byPath.size();
    }

    long heldBytes() {
        return heldBytes;
    }

    @Nullable
    Znode find(String path) {
        Entry entry = byPath.get(path);
        return entry == null ? null : entry.node;
    }

    /** The names of a node's children; none if it does not exist. The set is valid only while the monitor is held. */
    Set<String> children(String path) {
        Entry entry = byPath.get(path);
        return entry == null || entry.children == null ? Set.of() : entry.children;
    }

    /** The names of a node's children, serialized as a vector. */
    ByteString listing(String path) {
        Entry entry = byPath.get(path);
        if (entry == null || entry.children == null) {
            return NO_CHILDREN;
        }
        if (entry.listing == null) {
            entry.listing = new JuteWriter().writeStrings(entry.children).toByteString();
        }
        return entry.listing;
    }

    int countDescendants(String path) {
        Entry entry = byPath.get(path);
        return entry == null ? 0 : entry.descendants;
    }

    Set<String> ephemerals(long sessionId) {
        return ephemerals.getOrDefault(sessionId, Set.of());
    }

    /** The containers and TTL nodes that should be deleted at a time. */
    List<String> expired(RecordAge ages) {
        return expirable.stream()
                .filter(path -> {
                    Znode node = Objects.requireNonNull(find(path));
                    long modifiedMs = node.value().getMtime();
                    return node.isExpired(
                            modifiedMs + ages.ageMs(modifiedMs, node.value().getMzxid()));
                })
                .toList();
    }

    /** Applies a node's record; null if it was deleted. A revision has the records of parents before those of children. */
    void applyNode(String path, @Nullable KeyRecord stored) {
        Znode before = find(path);
        if (before != null) {
            unindex(path, before);
        }
        if (stored != null) {
            put(path, Znode.of(stored, before));
        } else if (Znode.BUILT_IN.containsKey(path)) {
            // Only the deletion of the namespace removes the records of a built-in node, and it removes both.
            put(path, Znode.BUILT_IN.get(path));
        } else if (before != null) {
            link(path, Objects.requireNonNull(byPath.remove(path)), false);
        }
    }

    void applyChildren(String path, @Nullable KeyRecord stored) {
        Entry entry = byPath.get(path);
        if (entry != null) {
            Znode builtIn = stored == null ? Znode.BUILT_IN.get(path) : null;
            entry.node = builtIn != null ? builtIn : entry.node.withChildren(stored);
        }
    }

    private void put(String path, Znode node) {
        Entry entry = byPath.get(path);
        if (entry == null) {
            entry = new Entry(node);
            byPath.put(path, entry);
            link(path, entry, true);
        } else {
            entry.node = node;
        }
        heldBytes += ZnodeMemory.bytes(path, node.value());
        switch (node.value().getMode()) {
            case ZNODE_TYPE_EPHEMERAL ->
                ephemerals.computeIfAbsent(node.owner(), id -> new HashSet<>(2)).add(path);
            case ZNODE_TYPE_CONTAINER, ZNODE_TYPE_TTL -> expirable.add(path);
            case ZNODE_TYPE_PERSISTENT, ZNODE_TYPE_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    private void unindex(String path, Znode node) {
        heldBytes -= ZnodeMemory.bytes(path, node.value());
        expirable.remove(path);
        ephemerals.computeIfPresent(node.owner(), (id, paths) -> paths.remove(path) && paths.isEmpty() ? null : paths);
    }

    /** Adds a node to its parent, or removes it. A parent that the same revision deletes is already gone. */
    private void link(String path, Entry child, boolean present) {
        Entry parent = path.equals(ZnodePaths.ROOT) ? null : byPath.get(ZnodePaths.parent(path));
        child.parent = present ? parent : null;
        for (Entry ancestor = parent; ancestor != null; ancestor = ancestor.parent) {
            ancestor.descendants += present ? 1 : -1 - child.descendants;
        }
        if (parent == null) {
            return;
        }
        Set<String> names = parent.children == null ? new HashSet<>() : parent.children;
        if (present) {
            names.add(ZnodePaths.name(path));
        } else {
            names.remove(ZnodePaths.name(path));
        }
        parent.children = names.isEmpty() ? null : names;
        parent.listing = null;
    }
}
