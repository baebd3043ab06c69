package dev.store.raft.consensus;

import com.google.protobuf.UnsafeByteOperations;
import dev.store.raft.BackupSource;
import dev.store.raft.FoundingId;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.log.LogFiles;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.BackupEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.rocksdb.Checkpoint;

/** The {@link BackupSource} of a running member. It reads the log's files, because Ratis' reader would evict the cache of replication. */
record RatisBackupSource(ReplicaCore core) implements BackupSource {

    @Override
    public FoundingId founding() {
        return core.raft.admission().founding().id();
    }

    @Override
    public Keyspace.AppliedState applied() {
        return core.holder.with(Keyspace::appliedState);
    }

    @Override
    public long snapshotIndex() {
        SnapshotStore.Snapshot latest = core.snapshots.latest();
        return latest == null ? -1 : latest.position().getIndex();
    }

    @Override
    public boolean readLog(long from, LogPosition through, Consumer<BackupEntry> to) throws IOException {
        if (from > through.index()) {
            return true;
        }
        Path log = DataDirectory.logDirectory(core.options);
        requireOnDisk(log, through);
        LogFiles.End end = LogFiles.readWhileWritten(log, from, entry -> {
            if (entry.getIndex() <= through.index() && entry.hasStateMachineLogEntry()) {
                to.accept(BackupEntry.newBuilder()
                        .setTerm(entry.getTerm())
                        .setIndex(entry.getIndex())
                        .setBatch(UnsafeByteOperations.unsafeWrap(
                                entry.getStateMachineLogEntry().getLogData().toByteArray()))
                        .build());
            }
        });
        return end.next() > through.index();
    }

    /**
     * The files may still hold entries that a leader has replaced in memory. Once they hold an applied entry, all entries before it
     * are the committed ones too (Raft §5.3, Log Matching).
     */
    private static void requireOnDisk(Path log, LogPosition applied) throws IOException {
        AtomicBoolean found = new AtomicBoolean();
        LogFiles.readWhileWritten(log, applied.index(), entry -> {
            if (entry.getIndex() == applied.index() && entry.getTerm() == applied.term()) {
                found.set(true);
            }
        });
        if (!found.get()) {
            throw new IOException("log entry " + applied.index() + " is not on this member's disk");
        }
    }

    @Override
    public Checkpoint checkpoint() throws IOException {
        Path directory = core.snapshots.getTmpDir().toPath().resolve("export-backup");
        Directories.delete(directory);
        try {
            var _ = core.holder.with(keyspace -> {
                keyspace.checkpoint(directory);
                return true;
            });
            StateFormat.Summary state = core.snapshots.checks().format().inspect(directory);
            return new Checkpoint(directory, state.index(), state.revision(), state.tables());
        } catch (RuntimeException e) {
            Directories.delete(directory);
            throw e;
        }
    }
}
