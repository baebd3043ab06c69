package dev.store.raft.consensus.snapshot;

import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.DatabaseFiles;
import dev.store.raft.storage.NativeLibrary;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.StorageOptions;
import java.nio.file.Path;
import java.util.List;

/**
 * The {@link StateFormat} of a keyspace on RocksDB.
 *
 * @param libraryDirectory where RocksDB's native library is unpacked, unless this process has already loaded it
 */
public record RocksFormat(Path libraryDirectory) implements StateFormat {
    private static final AppliedListener NO_LISTENER = new AppliedListener() {
        @Override
        public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {}

        @Override
        public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
    };

    @Override
    public Summary inspect(Path directory) {
        NativeLibrary.loadOnce(libraryDirectory);
        DatabaseFiles.Contents contents = DatabaseFiles.inspect(directory, Rows.META_STATE);
        MetaState state = contents.row().isEmpty()
                ? MetaState.EMPTY
                : MetaState.decode(contents.row().toByteArray());
        return new Summary(state.applied().index(), state.revision(), contents.tables());
    }

    @Override
    public StoredKeyspace open(Path directory) {
        NativeLibrary.loadOnce(libraryDirectory);
        // A background error also fails the next write or checkpoint. Deleting compacted history is left to a member.
        RocksStore store = RocksStore.open(directory, StorageOptions.DEFAULT, error -> {});
        try {
            return StoredKeyspace.open(
                    store, new StoredKeyspace.Observers(NO_LISTENER, LeaseObserver.NONE, task -> {}, failure -> {}));
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }
}
