package dev.store.raft.keyspace.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.KeySelector;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.Commands;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.mvcc.KeyCountTracker;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.storage.NotInMemoryException;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.RowCursor;
import dev.store.raft.storage.StorageOptions;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LogBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the fast path that reads the latest record of a key without a view. */
@Timeout(60)
class NewestRecordTest {
    private static final Command PUT = Commands.put("k", "v");
    private static final Command DELETE =
            Commands.delete(KeySelector.newBuilder().setKey(Commands.bytes("k")).build());

    @TempDir
    Path directory;

    private final ExecutorService readers = Executors.newFixedThreadPool(2);
    private StoredKeyspace keyspace;

    /** A reader whose latest rows are only on disk, for a thread that must not block. */
    private static final class Cold implements OrderedReader {
        boolean closed;

        @Override
        public byte @Nullable [] get(byte[] key) {
            throw new NotInMemoryException();
        }

        @Override
        public RowCursor cursor(byte[] from, byte[] to) {
            throw new NotInMemoryException();
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @BeforeEach
    void open() {
        open(1 << 20);
    }

    private void open(long cacheBytes) {
        RocksStore store = RocksStore.open(directory.resolve("db" + cacheBytes), StorageOptions.DEFAULT, problem -> {
            throw new AssertionError(problem);
        });
        StoredKeyspace.Observers observers =
                new StoredKeyspace.Observers(new NoOpListener(), LeaseObserver.NONE, Runnable::run, failure -> {
                    throw new AssertionError(failure);
                });
        keyspace = StoredKeyspace.open(store, observers, cacheBytes);
    }

    @AfterEach
    void close() {
        readers.shutdownNow();
        keyspace.close();
    }

    @Test
    void aViewThatCannotBeOpenedLeavesNothingPinned() {
        Cold cold = new Cold();
        assertThatThrownBy(() -> new StoredView(cold, new KeyCountTracker(new MemoryStore(), Runnable::run)))
                .isInstanceOf(NotInMemoryException.class);
        assertThat(cold.closed).isTrue();
    }

    /**
     * The entries alternately put and delete the key. So it exists at odd revisions, modified at exactly that revision.
     */
    @ParameterizedTest
    @ValueSource(longs = {0, 1 << 20})
    void recordAndRevisionBelongTogetherWhileEntriesAreApplied(long cacheBytes) throws Exception {
        keyspace.close();
        open(cacheBytes);
        AtomicBoolean done = new AtomicBoolean();
        Callable<Long> reading = () -> {
            long last = 0;
            while (!done.get()) {
                Keyspace.Newest newest = keyspace.newest(Commands.scoped("k"));
                assertThat(newest.revision()).isGreaterThanOrEqualTo(last);
                try (KeyspaceView view = keyspace.view()) {
                    last = view.revision();
                }
                assertThat(last).isGreaterThanOrEqualTo(newest.revision());
                newest = keyspace.newest(Commands.scoped("k"));
                assertThat(newest.revision()).isGreaterThanOrEqualTo(last);
                last = newest.revision();
                if (last % 2 == 0) {
                    assertThat(newest.keyRecord()).isNull();
                } else {
                    assertThat(newest.keyRecord()).isNotNull();
                    assertThat(newest.keyRecord().modRevision()).isEqualTo(last);
                }
            }
            return last;
        };
        List<Future<Long>> results = List.of(readers.submit(reading), readers.submit(reading));
        for (int i = 1; i <= 10_000; i++) {
            apply(i % 2 == 1 ? PUT : DELETE);
        }
        done.set(true);
        for (Future<Long> result : results) {
            assertThat(result.get(20, TimeUnit.SECONDS)).isLessThanOrEqualTo(10_000);
        }
    }

    @Test
    void aReaderThatSawARevisionSeesNothingOlder() {
        for (int i = 1; i <= 5; i++) {
            apply(Commands.put("k", "v" + i));
            Keyspace.Newest newest = keyspace.newest(Commands.scoped("k"));
            assertThat(newest.revision()).isEqualTo(i);
            KeyRecord found = Objects.requireNonNull(newest.keyRecord());
            assertThat(found.value().toStringUtf8()).isEqualTo("v" + i);
        }
        assertThat(keyspace.newest(Commands.scoped("other"))).isEqualTo(new Keyspace.Newest(5, null));
    }

    private void apply(Command command) {
        keyspace.apply(
                new LogPosition(1, keyspace.applied().index() + 1),
                LogBatch.newBuilder().addCommands(command).build());
    }

    private static final class NoOpListener implements AppliedListener {
        @Override
        public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {}

        @Override
        public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
    }
}
