package dev.store.server.events;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.ScopedKey;
import java.util.List;

/** The change of one stored key or record, with the accessors that the decoders of all kinds share. */
record StoredChange(KeyEvent change) {
    /** The key without namespace and area. */
    ByteString key() {
        return ScopedKey.key(change.scopedKey());
    }

    /** The first parts of a record's key. */
    List<String> parts(int count) {
        return RecordKey.parts(key(), count);
    }

    boolean isDelete() {
        return change.isDelete();
    }

    boolean isCreate() {
        KeyRecord current = change.current();
        return current != null && current.version() == 1;
    }

    /** Whether the previous value is known. The history lacks it for the changes at the compaction revision. */
    boolean hasPrevious() {
        return change.previous() != null;
    }

    /** The value before the change; empty if it is not known. */
    ByteString previous() {
        KeyRecord previous = change.previous();
        return previous == null ? ByteString.EMPTY : previous.value();
    }

    /** The value that was put, or the {@link #previous} value of a deletion. */
    ByteString value() {
        KeyRecord current = change.current();
        return current == null ? previous() : current.value();
    }

    /** Starts an event whose action is CREATED, UPDATED or DELETED. */
    ChangeEvent.Builder event(EventKind kind, String name) {
        EventAction put = isCreate() ? EventAction.EVENT_ACTION_CREATED : EventAction.EVENT_ACTION_UPDATED;
        return ChangeEvent.newBuilder()
                .setKind(kind)
                .setName(name)
                .setAction(isDelete() ? EventAction.EVENT_ACTION_DELETED : put);
    }
}
