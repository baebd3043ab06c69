package dev.store.server.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.events.EventIndex.Position;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The view of the stored events: the operators' changes whose history has been compacted, or is about to be. Thread-safe. */
final class ArchiveView implements RecordView {
    /** The limit of the archive. The recent events have one of the same size. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

    /** The leader deletes events long before this is full, so it never refuses a write. */
    private final ViewMemory memory = ViewMemory.part("events", 8);

    @GuardedBy("this")
    private EventIndex events = new EventIndex();

    /** Used only by the feed thread. */
    private EventIndex loading = new EventIndex();

    synchronized <T> T read(Function<EventIndex, T> reader) {
        return reader.apply(events);
    }

    /** Those of some events that are not stored. */
    synchronized Map<Position, ChangeEvent> lacking(Map<Position, ChangeEvent> some) {
        Map<Position, ChangeEvent> lacking = new TreeMap<>(some);
        Set<Position> stored = events.through(Long.MAX_VALUE).keySet();
        lacking.keySet().removeIf(stored::contains);
        return lacking;
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.EVENT);
    }

    @Override
    public void loading() {
        loading = new EventIndex();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        loading.put(Position.of(key), parse(present));
    }

    @Override
    public synchronized void loaded(long revision) {
        events = loading;
        memory.setHeldBytes(events.bytes());
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return false;
    }

    @Override
    public synchronized void apply(long revision, List<RecordChange> changes) {
        for (RecordChange change : changes) {
            KeyRecord current = change.current();
            if (current == null) {
                events.remove(Position.of(change.key()));
            } else {
                events.put(Position.of(change.key()), parse(current));
            }
        }
        memory.setHeldBytes(events.bytes());
    }

    private static ChangeEvent parse(KeyRecord row) {
        try {
            return ChangeEvent.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored event cannot be parsed", e);
        }
    }
}
