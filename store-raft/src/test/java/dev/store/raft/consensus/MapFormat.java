package dev.store.raft.consensus;

import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.storage.DamageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files of a {@link MapKeyspace}, which have no checksums. */
final class MapFormat implements StateFormat {
    @Override
    public Summary inspect(Path directory) {
        if (Files.notExists(directory)) {
            throw new DamageException(directory + ": is missing");
        }
        Keyspace state = open(directory);
        return new Summary(state.applied().index(), state.revision(), List.of());
    }

    @Override
    public Keyspace open(Path directory) {
        return MapKeyspace.open(directory, new AppliedListener() {
            @Override
            public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {}

            @Override
            public void onSnapshotInstalled(long currentRevision, long compactRevision) {}
        });
    }
}
