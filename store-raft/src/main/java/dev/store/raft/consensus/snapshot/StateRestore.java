package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.UUID;

/**
 * Creates the data directory of one founding member from a state that the caller rebuilds. Unlike {@link SnapshotRestore}, it lets
 * the cluster keep its name: the {@link FoundingId} alone keeps the members of the two histories apart.
 */
public final class StateRestore implements Closeable {

    private final Path directory;
    private boolean installed;

    /** @throws ReplicaException if the directory is not empty */
    public StateRestore(Path dataDirectory) throws IOException {
        this.directory = dataDirectory.toAbsolutePath().normalize();
        SnapshotRestore.requireEmpty(directory);
        PrivateDirectory.prepare(directory);
        Files.createDirectory(scratch());
    }

    /** An empty directory on the same file system, in which to rebuild the state. No member starts while it exists. */
    public Path scratch() {
        return directory.resolve(DataDirectory.RESTORING);
    }

    /** Makes the state the member's first snapshot, and closes it. */
    public void install(Keyspace state, String member, UUID groupId, Clock clock) throws IOException {
        // Founders recognize each other by this index. It depends on the state's hash, because a restore can stop
        // anywhere within an entry, and members with different states must refuse each other.
        long index = state.applied().index() + 1 + (state.appliedState().hash() & 0xfffff);
        long revision = state.revision();
        Path snapshot = SnapshotRestore.snapshotDirectory(directory, index);
        try (state) {
            state.advance(new LogPosition(SnapshotRestore.FIRST_TERM, index));
            Files.createDirectories(directory.resolve("snapshots"));
            state.checkpoint(snapshot);
        }
        SnapshotRestore.complete(snapshot, revision);
        RestoredCluster.mark(directory, index);
        DataDirectory.write(
                directory, new DataDirectory.Identity(DataDirectory.FORMAT, member, groupId, clock.millis()));
        installed = true;
    }

    /** Leaves the directory empty, unless a state was installed. */
    @Override
    public void close() throws IOException {
        for (Path entry : installed ? List.of(scratch()) : PrivateDirectory.contents(directory)) {
            Directories.delete(entry);
        }
        Directories.syncOne(directory);
    }
}
