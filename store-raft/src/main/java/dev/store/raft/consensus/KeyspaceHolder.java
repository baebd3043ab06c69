package dev.store.raft.consensus;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnResult;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.ImportMarks;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.watch.WatchSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current keyspace, which an installed snapshot may replace at any moment.
 *
 * <p>Each keyspace is reference counted. A reader holds a reference to the keyspace that it started with, and a
 * replaced keyspace is closed when its last reader finishes. RocksDB crashes the process if it is used after closing,
 * so no code may use a keyspace without a reference.
 */
final class KeyspaceHolder implements History, WatchSource {
    private volatile @Nullable RefCounted current;

    /**
     * Makes a keyspace the current one. When the last reader of the previous keyspace finishes, that keyspace is closed
     * and its cleanup runs.
     */
    synchronized void replace(Keyspace keyspace, Runnable afterClose) {
        RefCounted previous = current;
        current = new RefCounted(keyspace, afterClose);
        if (previous != null) {
            previous.release();
        }
    }

    /** Releases the current keyspace, which is closed when its last reader finishes. */
    synchronized void close() {
        RefCounted previous = current;
        current = null;
        if (previous != null) {
            previous.release();
        }
    }

    /** Runs a function on the current keyspace while holding a reference to it. */
    <T> T with(Function<Keyspace, T> use) {
        RefCounted shared = acquire();
        try {
            return use.apply(shared.keyspace);
        } finally {
            shared.release();
        }
    }

    @Override
    public History history() {
        return this;
    }

    /** Opens a view, which holds a reference until it is closed. */
    @Override
    public KeyspaceView view() {
        RefCounted shared = acquire();
        try {
            return new SharedView(shared.keyspace.view(), shared);
        } catch (RuntimeException e) {
            shared.release();
            throw e;
        }
    }

    /** The latest record of a scoped key. */
    Keyspace.Newest newest(ByteString scopedKey) {
        return with(keyspace -> keyspace.newest(scopedKey));
    }

    @Override
    public long currentRevision() {
        return with(Keyspace::revision);
    }

    @Override
    public long compactRevision() {
        return with(Keyspace::compactRevision);
    }

    @Override
    public HistoryPage read(
            long fromRevision, long throughRevision, KeyRange range, int maxBytes, boolean withPrevious) {
        return with(keyspace -> keyspace.history().read(fromRevision, throughRevision, range, maxBytes, withPrevious));
    }

    @Override
    public HistoryPage read(HistoryQuery query, long fromRevision, @Nullable ByteString after, long throughRevision) {
        return with(keyspace -> keyspace.history().read(query, fromRevision, after, throughRevision));
    }

    @Override
    public ImportMarks importMarks() {
        return with(keyspace -> keyspace.history().importMarks());
    }

    private RefCounted acquire() {
        while (true) {
            RefCounted shared = current;
            if (shared == null) {
                throw new StoreException(ErrorCode.NOT_READY, "this member is starting or stopping");
            }
            if (shared.acquire()) {
                return shared;
            }
        }
    }

    /** A keyspace with its reference count. The holder itself has the first reference. */
    private static final class RefCounted {
        final Keyspace keyspace;
        private final Runnable afterClose;
        private int users = 1;

        RefCounted(Keyspace keyspace, Runnable afterClose) {
            this.keyspace = keyspace;
            this.afterClose = afterClose;
        }

        synchronized boolean acquire() {
            if (users == 0) {
                return false;
            }
            users++;
            return true;
        }

        void release() {
            boolean last;
            synchronized (this) {
                last = --users == 0;
            }
            if (last) {
                keyspace.close();
                afterClose.run();
            }
        }
    }

    private static final class SharedView implements KeyspaceView {
        private final KeyspaceView view;
        private final RefCounted shared;
        private final AtomicBoolean open = new AtomicBoolean(true);

        SharedView(KeyspaceView view, RefCounted shared) {
            this.view = view;
            this.shared = shared;
        }

        @Override
        public long revision() {
            return view.revision();
        }

        @Override
        public long compactRevision() {
            return view.compactRevision();
        }

        @Override
        public ImportMarks importMarks() {
            return view.importMarks();
        }

        @Override
        public Optional<KeyRecord> get(ByteString scopedKey, long revision) {
            return view.get(scopedKey, revision);
        }

        @Override
        public RangeResult range(String namespace, Range range) {
            return view.range(namespace, range);
        }

        @Override
        public TxnResult readOnlyTxn(String namespace, Txn txn) {
            return view.readOnlyTxn(namespace, txn);
        }

        @Override
        public KeyCursor scan(KeyRange range, long revision) {
            return view.scan(range, revision);
        }

        @Override
        public long count(KeyRange range, long revision) {
            return view.count(range, revision);
        }

        @Override
        public void changes(ByteString scopedKey, long maxRevision, Predicate<KeyEvent> visitor) {
            view.changes(scopedKey, maxRevision, visitor);
        }

        @Override
        public ContentHash hash(long revision) {
            return view.hash(revision);
        }

        @Override
        public void close() {
            if (open.compareAndSet(true, false)) {
                view.close();
                shared.release();
            }
        }
    }
}
