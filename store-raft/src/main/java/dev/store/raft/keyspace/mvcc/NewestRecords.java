package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.RowWriter;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCache;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The latest records in the storage, with a cache of the recently used ones. Any thread may read. The apply thread
 * updates the cache after each write.
 */
public final class NewestRecords implements RecordSource {
    /** Cached for a key that does not exist. The row of a record is never empty. */
    private static final byte[] ABSENT = {};

    private final CurrentRecords stored;
    private final Function<byte[], byte @Nullable []> storedRows;
    private final RowCache cache;

    /** Used by the apply thread only. */
    private final RowWriter row = new RowWriter(1024);

    public NewestRecords(OrderedReader newest, long cacheBytes) {
        this.stored = new CurrentRecords(newest);
        this.storedRows = key -> Objects.requireNonNullElse(newest.get(key), ABSENT);
        this.cache = new RowCache(cacheBytes);
    }

    /**
     * Updates the cache with changes that are now in the storage. Call this before their revision is published to
     * readers.
     */
    public void written(List<RevisionEvents> revisions) {
        for (RevisionEvents revision : revisions) {
            for (KeyEvent event : revision.events()) {
                byte[] key = Rows.current(event.scopedKey());
                KeyRecord current = event.current();
                if (current == null) {
                    cache.remove(key);
                } else {
                    LoggedChange.encodeRecord(row, current).put(cache, key);
                }
            }
        }
    }

    /** Frees the memory of the cache. */
    public void release() {
        cache.release();
    }

    @Override
    public @Nullable KeyRecord get(ByteString scopedKey) {
        byte[] found = cache.get(Rows.current(scopedKey), storedRows);
        return found == null || found.length == 0 ? null : LoggedChange.decodeRecord(found);
    }

    @Override
    public KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending) {
        return stored.cursor(range, descending);
    }
}
