package dev.store.server.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.FoundingId;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.Checkpoint;

/** A real state with a log in memory, for tests that choose the commands and the time of each entry. */
final class RecordedLog implements BackupSource, AutoCloseable {

    final StoredKeyspace state;
    String founding = "new-" + "0".repeat(32);
    private int firstIndex;
    private final Path directory;
    private final RocksFormat format;
    private final List<BackupEntry> entries = new ArrayList<>();

    RecordedLog(Path directory) {
        this.directory = directory;
        this.format = new RocksFormat(directory.resolve("native"));
        this.state = format.open(directory.resolve("live"));
    }

    /** @param skipped whether the state skips the commands, as with {@code raft.step-over} */
    void append(long timeMs, boolean skipped, Command.Builder... commands) {
        LogBatch.Builder batch = LogBatch.newBuilder()
                .setWallTimeMs(Math.max(timeMs, state.wallTimeMs()))
                .setClockMs(timeMs)
                .setLeaseTimeMs(timeMs)
                .setLevel(FeatureLevel.NEWEST);
        List.of(commands).forEach(batch::addCommands);
        int index = entries.size();
        entries.add(BackupEntry.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setBatch(batch.build().toByteString())
                .build());
        state.apply(new LogPosition(1, index), (skipped ? batch.clearCommands() : batch).build());
    }

    void purge() {
        firstIndex = entries.size();
    }

    void saveSnapshot(Archive archive, long timeMs, int featureLevel) throws IOException {
        try (Checkpoint checkpoint = checkpoint()) {
            SnapshotTransfer.upload(
                    archive, checkpoint, timeMs, BackupManifest.newBuilder().setFeatureLevel(featureLevel), () -> {});
        }
    }

    @Override
    public FoundingId founding() {
        return FoundingId.parse(founding);
    }

    @Override
    public Keyspace.AppliedState applied() {
        return state.appliedState();
    }

    @Override
    public long snapshotIndex() {
        return -1;
    }

    @Override
    public boolean readLog(long from, LogPosition through, Consumer<BackupEntry> to) {
        if (from < firstIndex) {
            return false;
        }
        entries.subList((int) from, (int) through.index() + 1).forEach(to);
        return true;
    }

    @Override
    public Checkpoint checkpoint() {
        Path copy = directory.resolve("copy");
        state.checkpoint(copy);
        return new Checkpoint(
                copy,
                state.applied().index(),
                state.revision(),
                format.inspect(copy).tables());
    }

    @Override
    public void close() {
        state.close();
    }
}
