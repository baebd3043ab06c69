package dev.store.server.keys.maintenance.compaction;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.StorageOptions;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.Compact;
import dev.store.raft.v1.LogBatch;
import java.nio.file.Path;
import java.util.List;

/** A real on-disk keyspace whose revisions get timestamps that the test chooses. */
final class StampedKeyspace implements AutoCloseable {
    private final Path directory;
    private StoredKeyspace keyspace;

    StampedKeyspace(Path directory) {
        this.directory = directory;
        this.keyspace = open(directory);
    }

    /** Creates one revision, and returns its number. */
    long putAt(long wallTimeMs) {
        ByteString bytes = ByteString.copyFromUtf8("k");
        apply(
                wallTimeMs,
                Command.newBuilder()
                        .setPut(Put.newBuilder().setKey(bytes).setValue(bytes))
                        .build());
        return keyspace.revision();
    }

    void compact(long revision) {
        apply(
                keyspace.wallTimeMs(),
                Command.newBuilder()
                        .setCompact(Compact.newBuilder().setRevision(revision))
                        .build());
    }

    /** Closes and reopens the keyspace, as a process restart does. */
    void restart() {
        keyspace.close();
        keyspace = open(directory);
    }

    History history() {
        return keyspace.history();
    }

    @Override
    public void close() {
        keyspace.close();
    }

    private void apply(long wallTimeMs, Command command) {
        keyspace.apply(
                new LogPosition(1, keyspace.applied().index() + 1),
                LogBatch.newBuilder()
                        .setWallTimeMs(wallTimeMs)
                        .addCommands(command)
                        .build());
    }

    private static StoredKeyspace open(Path directory) {
        AppliedListener noOpListener = new AppliedListener() {
            @Override
            public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {}

            @Override
            public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
        };
        return StoredKeyspace.open(
                RocksStore.open(directory, StorageOptions.DEFAULT, problem -> {
                    throw new AssertionError(problem);
                }),
                new StoredKeyspace.Observers(noOpListener, LeaseObserver.NONE, Runnable::run, failure -> {
                    throw new AssertionError(failure);
                }));
    }
}
