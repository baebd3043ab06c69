package dev.store.raft;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.BackupEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** A member's state and committed log, as continuous backup reads them. The methods may block on the disk, but never delay a write. */
public interface BackupSource {

    /** The id of the history that the data belongs to. */
    FoundingId founding();

    Keyspace.AppliedState applied();

    /** The index of the latest Raft snapshot, before which the log may be purged; -1 if there is none. */
    long snapshotIndex();

    /**
     * Delivers the entries that have commands, from an index up to an applied position.
     *
     * @return false if the log no longer has all of them
     */
    boolean readLog(long from, LogPosition through, Consumer<BackupEntry> to) throws IOException;

    /** Makes a copy of the current state from hard links. Only one copy may be open. */
    Checkpoint checkpoint() throws IOException;

    /**
     * A private copy of the state, which is deleted when it is closed.
     *
     * @param tables the files whose blocks are not yet verified
     */
    record Checkpoint(Path directory, long index, long revision, List<Path> tables) implements Closeable {
        @Override
        public void close() throws IOException {
            Directories.delete(directory);
        }
    }
}
