package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.VersionFloorsRecord;

/**
 * Keeps the version numbers of purged entries from being used again, in constant space. Names are hashed into a table, and
 * each slot holds the highest number that a purged name has used. A new entry starts above its slot, which is 0 for most names
 * unless many have been purged.
 *
 * <p>Each namespace has its own table, so that a purge can raise it, and a publication can depend on it, in one transaction. The
 * table of a namespace that stays empty is merged into one slot of the cluster's table. An instance is a copy for one transaction.
 */
public final class VersionFloors {
    /** The key of a namespace's table. */
    public static final ByteString KEY = RecordKey.of(RecordKind.VERSION_FLOORS);

    /** The name under which the ids of change requests are recorded. No entry has it. */
    public static final String CHANGE_REQUESTS = "";

    private static final ByteString CLUSTER_KEY = RecordKey.of(RecordKind.VERSION_FLOORS, "namespaces");
    private static final int SLOTS = 1024;

    private final ByteString key;
    private final long modRevision;
    private final long inherited;
    private final VersionFloorsRecord.Builder table;
    private boolean raised;

    private VersionFloors(KeyspaceView view, String namespace, ByteString key, long inherited) {
        KeyRecord row = view.get(Scope.records(namespace).key(key), 0).orElse(null);
        this.key = key;
        this.inherited = inherited;
        this.modRevision = row == null ? 0 : row.modRevision();
        this.table = row == null
                ? VersionFloorsRecord.newBuilder()
                : ConfigHeads.parse(VersionFloorsRecord.parser(), row.value()).toBuilder();
    }

    /** The table of a namespace, whose names are GROUP/NAME. */
    public static VersionFloors of(KeyspaceView view, String namespace) {
        return new VersionFloors(view, namespace, KEY, ofCluster(view).floor(namespace));
    }

    /** The table in the default namespace whose names are namespaces. */
    public static VersionFloors ofCluster(KeyspaceView view) {
        return new VersionFloors(view, ScopedKey.DEFAULT_NAMESPACE, CLUSTER_KEY, 0);
    }

    /** A number that is at least as high as any that the name had before it was purged. */
    public long floor(String name) {
        return Math.max(inherited, table.getFloorsCount() == 0 ? 0 : table.getFloors(slot(name)));
    }

    public long highest() {
        return table.getFloorsList().stream().reduce(inherited, Math::max);
    }

    /** Records that a name has used a number. */
    public void raise(String name, long used) {
        while (table.getFloorsCount() < SLOTS) {
            table.addFloors(0);
        }
        table.setFloors(slot(name), Math.max(used, floor(name)));
        raised = true;
    }

    /** Makes a command conditional on nothing having been purged since the table was read. */
    public RecordCommand requireUnchanged(RecordCommand command) {
        return command.whenModifiedAt(key, modRevision);
    }

    /** Adds the write of the table to a command, if a name was recorded. */
    public RecordCommand writeTo(RecordCommand command) {
        return raised ? requireUnchanged(command).put(key, table.build()) : command;
    }

    private static int slot(String name) {
        return Math.floorMod(name.hashCode(), SLOTS);
    }
}
