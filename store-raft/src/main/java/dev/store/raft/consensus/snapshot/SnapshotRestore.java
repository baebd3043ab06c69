package dev.store.raft.consensus.snapshot;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Creates the data directory for a member of a new cluster from a snapshot file. All founding members of the new
 * cluster are restored from the same file.
 *
 * <p>The state becomes a Ratis snapshot at its old index, but in term 1. With its old term it would look newer than the
 * entries of the new cluster. (Term 0 does not work, because Ratis treats a member whose last term is 0 as wiped and
 * does not count its vote.) Members that join later receive it like any other snapshot.
 *
 * <p>The state keeps the revision that it has in the file. The first leader then raises it, see
 * {@link RestoredCluster}.
 */
public final class SnapshotRestore {
    static final int FIRST_TERM = 1;

    private SnapshotRestore() {}

    /**
     * The result of a restore.
     *
     * @param index the log index from which the new cluster continues
     * @param revision the revision of the state
     * @param fromGroup the Raft group that the snapshot was taken from
     */
    public record Restored(long index, long revision, String fromGroup) {}

    /**
     * Restores a snapshot file into a data directory.
     *
     * @param file a file that {@code Replica.writeSnapshot} wrote
     * @param member the name of the member that will own the directory
     * @param groupId the id of the new cluster; must differ from that of the old cluster
     * @param dataDirectory must be empty or missing
     * @throws ReplicaException if the file is damaged or the directory cannot be used; no usable data is left behind
     */
    public static Restored restore(Path file, String member, UUID groupId, Path dataDirectory, Clock clock) {
        return restore(file, member, groupId, dataDirectory, clock, restored -> {});
    }

    /** Like the other overload, with a check that can {@link #inspect} the state, and throw before any member can use it. */
    public static Restored restore(
            Path file, String member, UUID groupId, Path dataDirectory, Clock clock, Consumer<Restored> check) {
        Path directory = dataDirectory.toAbsolutePath().normalize();
        try {
            requireEmpty(directory);
            PrivateDirectory.prepare(directory);
            try {
                return extract(file, member, groupId, directory, clock, check);
            } catch (IOException | RuntimeException e) {
                deleteContents(directory, e);
                throw e;
            }
        } catch (DamageException e) {
            throw new ReplicaException("snapshot " + file + ": " + e.getMessage(), e);
        } catch (IOException | StorageException e) {
            throw new ReplicaException("snapshot " + file + ": cannot be restored to " + directory + ": " + e, e);
        }
    }

    /** Reads a restored state. */
    public interface Inspection<T> {
        T of(Keyspace state, KeyspaceView view) throws IOException;
    }

    /** Inspects the state in a data directory that was just restored. It opens a copy, because opening changes the files. */
    public static <T> T inspect(Path dataDirectory, Restored restored, Inspection<T> inspection) throws IOException {
        Path copy = Files.createDirectory(dataDirectory.resolve(DataDirectory.RESTORING));
        try {
            SnapshotFiles.copyState(snapshotDirectory(dataDirectory, restored.index()), copy);
            try (Keyspace state = new RocksFormat(dataDirectory.resolve("native")).open(copy);
                    KeyspaceView view = state.view()) {
                return inspection.of(state, view);
            }
        } finally {
            Directories.delete(copy);
            Directories.syncOne(dataDirectory);
        }
    }

    static void requireEmpty(Path directory) throws IOException {
        List<Path> found = PrivateDirectory.contents(directory);
        if (!found.isEmpty()) {
            throw new ReplicaException("data directory " + directory + ": not empty, it contains "
                    + found.get(0).getFileName() + (found.size() > 1 ? " and " + (found.size() - 1) + " more" : "")
                    + " (expected: an empty or new directory)");
        }
    }

    static void complete(Path snapshot, long revision) throws IOException {
        Directories.sync(snapshot);
        Directories.writeAtomically(
                snapshot.resolve(SnapshotFiles.COMPLETE), (revision + "\n").getBytes(StandardCharsets.US_ASCII));
        Directories.syncOne(snapshot.resolve(".."));
    }

    /** The directory itself stays, because it may be a mount point. */
    private static void deleteContents(Path directory, Exception failure) {
        try {
            for (Path entry : PrivateDirectory.contents(directory)) {
                Directories.delete(entry);
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private static Restored extract(
            Path file, String member, UUID groupId, Path directory, Clock clock, Consumer<Restored> check)
            throws IOException {
        SnapshotManifest manifest = BackupFile.unpack(
                file, read -> target(read, groupId, directory), new RocksFormat(directory.resolve("native")));
        Path snapshot = target(manifest, groupId, directory);
        Restored restored = new Restored(manifest.index(), manifest.revision(), manifest.groupId());
        check.accept(restored);
        complete(snapshot, manifest.revision());
        RestoredCluster.mark(directory);
        DataDirectory.write(
                directory, new DataDirectory.Identity(DataDirectory.FORMAT, member, groupId, clock.millis()));
        return restored;
    }

    private static Path target(SnapshotManifest manifest, UUID groupId, Path directory) {
        if (manifest.groupId().equals(groupId.toString())) {
            throw new ReplicaException("cluster id: " + groupId
                    + " belongs to the cluster that the snapshot was taken from (expected: a new id, so that"
                    + " members of the two clusters never mix)");
        }
        return snapshotDirectory(directory, manifest.index());
    }

    static Path snapshotDirectory(Path directory, long index) {
        return directory.resolve("snapshots").resolve(FIRST_TERM + "_" + index);
    }
}
