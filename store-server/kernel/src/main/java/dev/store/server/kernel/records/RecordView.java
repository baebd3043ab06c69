package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import java.util.List;
import java.util.Set;

/**
 * An in-memory view (materialized view) of some kinds of records. Records are the internal keys in which services such
 * as discovery, configuration and locks store their state. The {@link RecordFeed} updates it from a single thread, and
 * the view must safely publish whatever other threads read. A view must not block and must not throw.
 */
public interface RecordView {
    /** The record kinds that the view receives. */
    Set<RecordKind> kinds();

    /** Whether other views read this one while they change. The feed then updates it before them. */
    default boolean feedsOthers() {
        return false;
    }

    /**
     * Starts a load, at startup or after a snapshot from another member has replaced the state. All existing records
     * follow, and then {@link #loaded}. Until then the view may keep serving its previous contents.
     */
    void loading();

    /** Loads one existing record. The old versions of configuration entries are left out. */
    void load(String namespace, RecordKind kind, ByteString key, KeyRecord present);

    /** Finishes a load. The view now replaces its previous contents with the state at this revision. */
    void loaded(long revision);

    /** The view's memory usage and limit. Always returns the same object. */
    ViewMemory memory();

    /**
     * Whether a put would make the view grow, as opposed to replacing a record of about the same size. Any thread may
     * call this, and the result may not reflect the latest writes.
     */
    boolean needsMemory(String namespace, RecordKind kind, Put put);

    /** Like the other overload, for a command that is not a transaction and determines its records when it is applied. */
    default boolean needsMemory(Command command) {
        return false;
    }

    /** Applies the changes of one revision, in transaction order, filtered to the view's kinds. */
    void apply(long revision, List<RecordChange> changes);
}
