package dev.store.raft.consensus.snapshot;

import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.DatabaseFiles;
import java.nio.file.Path;
import java.util.List;

/** Reads the files of a state apart from the running member: a snapshot, the contents of a backup, or a copy of either. */
public interface StateFormat {
    /**
     * What a state's directory holds.
     *
     * @param index the index of the last applied entry
     * @param revision the revision of the state
     * @param tables the table files, whose blocks are not yet verified
     */
    record Summary(long index, long revision, List<Path> tables) {}

    /**
     * Verifies everything but the blocks of the table files, and changes nothing.
     *
     * @throws DamageException if a file is damaged or missing
     */
    Summary inspect(Path directory);

    /** Opens a private copy for writing, with no listeners. An empty directory yields the empty state. */
    Keyspace open(Path directory);

    /** Inspects a snapshot. Only the index reveals a truncated MANIFEST, which reads like that of an earlier state. */
    default Summary inspectSnapshot(Path directory, long index) {
        Summary summary = inspect(directory);
        if (summary.index() != index) {
            throw new DamageException(
                    directory + ": holds the state at index " + summary.index() + " (expected: " + index + ")");
        }
        return summary;
    }

    /** Verifies every checksum of a snapshot. */
    default Summary verify(Path directory, long index) {
        Summary summary = inspectSnapshot(directory, index);
        summary.tables().forEach(DatabaseFiles::verifyTable);
        return summary;
    }
}
