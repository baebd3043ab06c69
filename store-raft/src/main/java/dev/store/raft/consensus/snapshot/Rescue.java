package dev.store.raft.consensus.snapshot;

import dev.store.raft.ReplicaException;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.log.AppliedMarkerFile;
import dev.store.raft.consensus.ratis.log.CommitIndexMarkerFile;
import dev.store.raft.consensus.ratis.log.LogFiles;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.DatabaseFiles;
import dev.store.raft.storage.StorageException;
import dev.store.raft.v1.LogBatch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Makes a backup from the data directory of a stopped member, which it only reads. It copies the newest intact state, and applies the
 * log to that copy.
 *
 * <p>The whole log is applied, because a member learns that an entry is committed only after the client may have. The last entries may
 * therefore be writes whose outcome the client never learned.
 */
public final class Rescue {
    private final Path data;
    private final Path scratch;
    private final StateFormat format;
    private final List<String> warnings = new ArrayList<>();

    /** @param scratch an empty directory for copies of the state, which the caller deletes */
    public Rescue(Path dataDirectory, Path scratch, StateFormat format) {
        this.data = dataDirectory;
        this.scratch = scratch;
        this.format = format;
    }

    /** Thrown if a running member holds the lock of the directory. */
    public static final class InUseException extends IOException {
        private static final long serialVersionUID = 1L;

        InUseException(Path directory) {
            super("data directory " + directory + ": in use by a running member");
        }
    }

    /** The last entry of a state to which a log was applied, and why the log ended there. */
    record Replayed(LogPosition position, LogFiles.End end) {}

    /** The damage that {@link #save} has worked around. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Writes the backup.
     *
     * @param partial whether to stop at a damaged log entry instead of failing
     * @throws DamageException if the intact files do not hold all writes of the member
     */
    public SnapshotFile save(Path file, boolean partial) throws IOException {
        // A copy of a directory may have no lock file.
        Path lock = data.resolve("LOCK");
        try (FileChannel channel = Files.exists(lock) ? FileChannel.open(lock, StandardOpenOption.READ) : null) {
            if (channel != null && channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new InUseException(data);
            }
            return saveLocked(file, partial);
        } catch (OverlappingFileLockException e) {
            throw new InUseException(data);
        }
    }

    private SnapshotFile saveLocked(Path file, boolean partial) throws IOException {
        String group = group();
        Path log = DataDirectory.raftDirectory(data).resolve(group).resolve("current");
        Path state = scratch.resolve("state");
        long reached = Math.max(
                copyNewestIntact(state),
                Math.max(
                        CommitIndexMarkerFile.read(data),
                        AppliedMarkerFile.read(log).index()));
        Path complete = scratch.resolve("complete");
        Replayed replayed = applyLog(format, state, log, complete);
        String damage = replayed.end().damage(log, reached);
        if (damage != null) {
            warnings.add(damage + ", so the later writes cannot be applied");
        }
        boolean empty = replayed.position().index() < 0;
        if ((damage != null && !partial) || (empty && !warnings.isEmpty())) {
            throw new DamageException(String.join("; ", warnings));
        }
        if (empty) {
            throw new ReplicaException("data directory " + data + ": holds no data (expected: a state or a log)");
        }
        if (Files.exists(data.resolve(DataDirectory.DIVERGED))) {
            warnings.add("the directory is marked DIVERGED: its state differed from that of the other members");
        }
        return BackupFile.write(file, complete, group, replayed.position(), format);
    }

    /** The cluster's id. The log directory is named after it, so a damaged identity file does not prevent a rescue. */
    private String group() throws IOException {
        Properties identity = new Properties();
        try (InputStream in = Files.newInputStream(data.resolve("IDENTITY"))) {
            identity.load(new ByteArrayInputStream(in.readNBytes(4_096)));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            identity.clear();
        }
        String version = identity.getProperty("format", "");
        if (version.matches("\\d{1,9}") && Integer.parseInt(version) > DataDirectory.FORMAT) {
            throw new ReplicaException("data directory " + data + ": format " + version + " (expected: at most "
                    + DataDirectory.FORMAT + "); it was written by a newer version");
        }
        List<Path> logs = Directories.list(DataDirectory.raftDirectory(data));
        String group = logs.size() == 1 ? logs.get(0).getFileName().toString() : identity.getProperty("group");
        if (group == null) {
            throw new ReplicaException(
                    data + ": not a data directory (expected: a member's node.data, with the file IDENTITY)");
        }
        return group;
    }

    /** Copies the newest intact state, if any. Returns the highest index that any state, intact or not, is known to have. */
    private long copyNewestIntact(Path target) throws IOException {
        Files.createDirectories(target);
        List<Path> candidates = new ArrayList<>(LiveDirectories.list(data));
        candidates.addAll(SnapshotStore.list(data));
        long reached = -1;
        long newest = -1;
        Path source = null;
        for (Path candidate : candidates) {
            reached = Math.max(reached, SnapshotStore.index(candidate));
            try {
                StateFormat.Summary summary = format.inspect(candidate);
                reached = Math.max(reached, summary.index());
                if (summary.index() > newest) {
                    summary.tables().forEach(DatabaseFiles::verifyTable);
                    newest = summary.index();
                    source = candidate;
                }
            } catch (DamageException e) {
                // States share their table files, so one description is enough.
                warnings.add(
                        "skipped the damaged state " + candidate + (warnings.isEmpty() ? ": " + e.getMessage() : ""));
            }
        }
        for (Path file : source == null ? List.<Path>of() : Directories.files(source)) {
            // No hard links, which would change the originals' metadata. The copy must be writable, even if they are
            // not.
            try (InputStream in = Files.newInputStream(file)) {
                Files.copy(in, target.resolve(file.getFileName()));
            }
        }
        return reached;
    }

    /** Applies all readable entries of a log to a private copy of a state, and writes the result to a new directory. */
    static Replayed applyLog(StateFormat format, Path state, Path logDirectory, Path result) throws IOException {
        try (Keyspace keyspace = format.open(state)) {
            LogFiles.End end;
            try {
                end = LogFiles.readWhileWritten(
                        logDirectory, keyspace.applied().index() + 1, entry -> apply(keyspace, entry));
            } catch (StorageException e) {
                throw e;
            } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
                // An entry that crashes members fails here too. It is one atomic write, so the stored state lacks all
                // of it.
                long next = keyspace.applied().index() + 1;
                end = new LogFiles.End(next, "applying log entry " + next + " failed with " + e);
            }
            keyspace.checkpoint(result);
            return new Replayed(keyspace.applied(), end);
        }
    }

    private static void apply(Keyspace keyspace, LogEntryProto entry) {
        LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
        if (!entry.hasStateMachineLogEntry()) {
            keyspace.advance(position);
            return;
        }
        try {
            keyspace.apply(
                    position,
                    LogBatch.parseFrom(
                            entry.getStateMachineLogEntry().getLogData().toByteArray()));
        } catch (IOException e) {
            throw new DamageException("log entry " + entry.getIndex() + " is malformed", e);
        }
    }
}
