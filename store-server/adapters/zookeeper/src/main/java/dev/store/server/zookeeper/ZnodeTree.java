package dev.store.server.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.SessionRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of ZooKeeper's tree and sessions, with the watches of this member's connections.
 *
 * <p>One monitor orders everything that a client can observe. The view thread holds it while it applies a revision and queues
 * the events. A connection holds it while it reads a node, sets the watch and queues the response. So an event is queued before
 * any response that shows its change, and after the response that set its watch. The zxid of a response is never ahead of the
 * queued events, which matters because a client that reconnects asks only for changes after it.
 */
final class ZnodeTree implements RecordView {
    private static final Set<RecordKind> KINDS =
            EnumSet.of(RecordKind.ZNODE, RecordKind.ZNODE_CHILDREN, RecordKind.ZNODE_SESSION, RecordKind.ZNODE_MULTI);

    private static final int SESSION_BYTES = 300;

    private final String namespace;
    private final ViewMemory memory = ViewMemory.part("znodes", 4);

    @GuardedBy("this")
    private final WatchTable watches = new WatchTable();

    @GuardedBy("this")
    private final Map<Long, StoredSession> sessions = new HashMap<>();

    /** The connection of each session that is attached to this member. */
    @GuardedBy("this")
    private final Map<Long, Holder> attached = new HashMap<>();

    @GuardedBy("this")
    private Znodes nodes = new Znodes();

    @GuardedBy("this")
    private boolean loaded;

    /** The last revision that changed the tree or a session. */
    private volatile long zxid;

    private volatile Consumer<String> listener = path -> {};

    /**
     * The record of a session.
     *
     * @param revision the revision at which the session was opened
     */
    record StoredSession(SessionRecord value, long attachment, long revision) {}

    /**
     * A connection that holds a session.
     *
     * @param detached closes the connection, with the reason; it runs on the view thread and must only hand that work over
     */
    record Holder(Session session, WatchTable.Watcher watcher, Consumer<String> detached) {}

    ZnodeTree(String namespace) {
        this.namespace = namespace;
    }

    /** Sets the listener for the path of each node that changes. It runs on the view thread, and must only hand work over. */
    void setListener(Consumer<String> changed) {
        listener = changed;
    }

    long zxid() {
        return zxid;
    }

    /** Runs a short read under the monitor. Fails with {@code NOT_READY} while the tree is loading. */
    synchronized <T> T read(Function<Znodes, T> read) {
        requireLoaded();
        return read.apply(nodes);
    }

    /** Like {@link #read}, for a request that may set watches and queues its response. */
    synchronized void serve(BiConsumer<Znodes, WatchTable> request) {
        requireLoaded();
        request.accept(nodes, watches);
    }

    /** The session with an id; null if there is none. Fails with {@code NOT_READY} while the tree is loading. */
    synchronized @Nullable StoredSession session(long id) {
        requireLoaded();
        return sessions.get(id);
    }

    @GuardedBy("this")
    private void requireLoaded() {
        if (!loaded) {
            throw new StoreException(ErrorCode.NOT_READY, "this member is loading its znodes");
        }
    }

    /** Registers a connection. Returns false if its session has ended or moved again. */
    synchronized boolean attach(Holder connection) {
        StoredSession stored = session(connection.session.id());
        if (stored == null || stored.attachment != connection.session.attachment()) {
            return false;
        }
        attached.put(connection.session.id(), connection);
        return true;
    }

    /** Removes a connection and its watches. */
    synchronized void detach(Holder connection) {
        attached.remove(connection.session.id(), connection);
        watches.removeAll(connection.watcher);
    }

    /** The current sizes, for metrics and four-letter words. */
    record Counts(int nodes, int sessions, int watches) {}

    synchronized Counts counts() {
        return new Counts(nodes.size(), sessions.size(), watches.size());
    }

    @Override
    public Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String inNamespace, RecordKind kind, Put put) {
        return false;
    }

    @Override
    public synchronized boolean needsMemory(Command command) {
        Znodes present = nodes;
        return !ZnodeMemory.passesWhenFull(command.getZnode(), present::find, memory);
    }

    /** Watches cannot be told what a reload skips, so their clients reconnect and set them again. */
    @Override
    public synchronized void loading() {
        loaded = false;
        attached.values().forEach(connection -> connection.detached.accept("this member reloads its znodes"));
        attached.clear();
        sessions.clear();
        nodes = new Znodes();
    }

    @Override
    public synchronized void load(String inNamespace, RecordKind kind, ByteString key, KeyRecord present) {
        if (inNamespace.equals(namespace)) {
            apply(kind, key, present);
        }
    }

    @Override
    public synchronized void loaded(long revision) {
        loaded = true;
        reached(revision);
    }

    @Override
    public synchronized void apply(long revision, List<RecordChange> changes) {
        // These records never share a revision with those of another namespace.
        if (changes.get(0).namespace().equals(namespace)) {
            if (watches.size() > 0) {
                new WatchTrigger(nodes, watches, revision).trigger(changes);
            }
            changes.forEach(change -> apply(change.kind(), change.key(), change.current()));
            reached(revision);
        }
    }

    @GuardedBy("this")
    private void reached(long revision) {
        zxid = revision;
        memory.setHeldBytes(nodes.heldBytes() + (long) SESSION_BYTES * sessions.size());
    }

    @GuardedBy("this")
    private void apply(RecordKind kind, ByteString key, @Nullable KeyRecord stored) {
        switch (kind) {
            case ZNODE -> {
                String path = ZnodeKeys.path(key);
                nodes.applyNode(path, stored);
                listener.accept(path);
            }
            case ZNODE_CHILDREN -> nodes.applyChildren(ZnodeKeys.path(key), stored);
            case ZNODE_SESSION -> applySession(RecordKey.number(key), stored);
            default -> {}
        }
    }

    @GuardedBy("this")
    private void applySession(long id, @Nullable KeyRecord stored) {
        if (stored == null) {
            sessions.remove(id);
        } else {
            SessionRecord value = ZnodeKeys.parse(SessionRecord.parser(), stored);
            sessions.put(id, new StoredSession(value, stored.version(), stored.createRevision()));
        }
        Holder outdated = attached.remove(id);
        if (outdated != null) {
            outdated.detached.accept(stored == null ? "the session has ended" : "the session has moved");
        }
    }
}
