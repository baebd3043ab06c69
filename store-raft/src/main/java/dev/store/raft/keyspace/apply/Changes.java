package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.mvcc.HistoryReader;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.RowReader;
import dev.store.raft.keyspace.rows.RowWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ordered changes of one command, which become the events of one revision. A range deletion may have half a million
 * keys. So after the first deletions, the rest are stored as packed bytes, under a hundred per key, and decoded into
 * events on access.
 *
 * <p>One thread appends to the list while the command is applied. It does not change afterwards.
 */
final class Changes extends RevisionEvents.Packed {
    private static final int PACKED_KEY_BYTES = 1024;

    private final long revision;
    private final long atMs;
    private final String by;
    private final PreviousValues values;
    private final EntryBudget budget;
    private final int divisor;
    /** Each element is an event, or the bytes of a packed deletion. */
    private final List<Object> changes = new ArrayList<>(1);

    private int deletions;
    private long bytes;
    private boolean whole = true;

    /**
     * Creates an empty list.
     *
     * @param atMs the time of all changes
     * @param by the principal that makes all changes
     * @param values limits the memory for previous values
     * @param budget limits the size of the list
     * @param divisor divides the limits of the budget
     */
    Changes(long revision, long atMs, String by, PreviousValues values, EntryBudget budget, int divisor) {
        this.divisor = divisor;
        this.budget = budget;
        this.revision = revision;
        this.atMs = atMs;
        this.by = by;
        this.values = values;
    }

    /** Adds a change of a key that is not in the list yet. Fails if that exceeds the budget of the log entry. */
    void add(ByteString key, @Nullable KeyRecord current, @Nullable KeyRecord previous) {
        bytes += key.size() + EntryBudget.CHANGE_BYTES;
        // The value is held here, and twice more in the rows to be written.
        bytes += current == null ? 0 : 3L * current.value().size();
        budget.require(changes.size() + 1, bytes, divisor);
        if (current == null && previous != null && ++deletions > HistoryReader.ORDERED_CHANGES) {
            // The caller may hold a long key too, so a packed copy would cost more than it saves.
            changes.add(
                    key.size() > PACKED_KEY_BYTES
                            ? new KeyEvent(key, revision, null, previous.withoutValue(), atMs, by)
                            : LoggedChange.encodeRecord(
                                            new RowWriter(64 + key.size()).bytes(key), previous.withoutValue())
                                    .done());
            return;
        }
        KeyRecord held = null;
        if (previous != null) {
            // AccessState needs the previous value even if the limit is reached.
            held = AccessState.isAccessRecord(key) ? previous : values.held(previous);
            whole &= held.value().size() == previous.value().size();
        }
        changes.add(new KeyEvent(key, revision, current, held, atMs, by));
    }

    /**
     * Whether the changes can be passed to watchers directly: there are few enough, and all previous records have their
     * values.
     */
    @Override
    public boolean isDeliverable() {
        return whole && changes.size() <= HistoryReader.ORDERED_CHANGES;
    }

    /** Charges the changes to the entry's budget, because they are being committed. */
    void spend() {
        budget.spend(changes.size(), bytes);
    }

    @Override
    public KeyEvent get(int index) {
        Object change = changes.get(index);
        if (change instanceof KeyEvent event) {
            return event;
        }
        RowReader row = new RowReader((byte[]) change);
        return new KeyEvent(row.bytes(), revision, null, LoggedChange.readRecord(row), atMs, by);
    }

    @Override
    public int size() {
        return changes.size();
    }
}
