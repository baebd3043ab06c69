package dev.store.raft.consensus;

import dev.store.raft.MemberClients;
import dev.store.raft.consensus.recovery.DamageHandler;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.StorageOptions;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchSpec;
import dev.store.raft.watch.WatchStats;
import dev.store.raft.watch.Watcher;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The dependencies of a replica under test, which record how the replica uses them. */
final class TestDependencies {
    static final StateFormat ROCKS = new RocksFormat(Path.of("target", "native-" + Integer.getInteger("test.fork", 1)));

    final List<String> fatal = new CopyOnWriteArrayList<>();
    final List<Long> revisions = new CopyOnWriteArrayList<>();
    final List<Long> installed = new CopyOnWriteArrayList<>();
    final List<MapKeyspace> keyspaces = new CopyOnWriteArrayList<>();
    final TestLeases leases = new TestLeases();
    private final MemberClients members;

    /** Whether the keyspace is the real one, on RocksDB. */
    private final boolean stored;

    TestDependencies(MemberClients members, boolean stored) {
        this.members = members;
        this.stored = stored;
    }

    ReplicaDependencies dependencies() {
        AppliedListener listener = new AppliedListener() {
            @Override
            public void onApplied(List<RevisionEvents> changes, long currentRevision, long compactRevision) {
                changes.forEach(change -> revisions.add(change.revision()));
            }

            @Override
            public void onSnapshotInstalled(long currentRevision, long compactRevision) {
                installed.add(currentRevision);
            }
        };
        DamageHandler handler = new DamageHandler((reason, cause) -> fatal.add(reason));
        return new ReplicaDependencies(
                members,
                (directory, applied, keeper) -> {
                    if (stored) {
                        StoredKeyspace keyspace = StoredKeyspace.open(
                                RocksStore.open(
                                        directory,
                                        StorageOptions.DEFAULT,
                                        e -> handler.fatal("" + e, e),
                                        handler::found),
                                new StoredKeyspace.Observers(applied, keeper, Runnable::run, e -> fatal.add("" + e)));
                        return keyspace;
                    }
                    MapKeyspace keyspace = MapKeyspace.open(directory, applied);
                    keyspaces.add(keyspace);
                    return keyspace;
                },
                history -> new ReplicaDependencies.WatchFeed(new NoWatches(), listener),
                leases,
                Clock.systemUTC(),
                handler,
                new ReplicaDependencies.Repair(stored ? ROCKS : new MapFormat(), () -> () -> {}),
                Optional::empty,
                "test");
    }

    MapKeyspace keyspace() {
        return keyspaces.get(keyspaces.size() - 1);
    }

    private static final class NoWatches implements WatchHub {
        @Override
        public Watcher open(WatchSpec spec, Runnable onReadable) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public WatchStats stats() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
