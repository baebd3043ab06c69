package dev.store.server.service.backup;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.storage.DamageException;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Rebuilds the state at one moment: it applies the archived log to the newest snapshot before that moment. Apply is deterministic, so
 * every node that does this gets the same state.
 */
public final class Replay {

    /** An upload takes its time before a read barrier, so it can hold slightly later writes. */
    private static final long BARRIER_MS = 1_000;

    private final Archive archive;
    private final Window window;
    private final Moment moment;

    /**
     * The result.
     *
     * @param state open; the caller closes it
     * @param clusterId the id in the response headers of the cluster that saved it
     */
    public record Rebuilt(Keyspace state, String history, long clusterId) {}

    Replay(Archive archive, Window window, Moment moment) {
        this.archive = archive;
        this.window = window;
        this.moment = moment;
    }

    /** Rebuilds the state in a scratch directory, which the caller deletes. */
    public Rebuilt run(Path scratch, Consumer<String> warnings) throws IOException {
        Path directory = scratch.resolve("state");
        RocksFormat format = new RocksFormat(scratch.resolve("native"));
        long clusterId = download(directory, format, warnings);
        StoredKeyspace state = format.open(directory);
        try {
            applyChanges(state);
            if (state.wallTimeMs() - BARRIER_MS > moment.timeMs()) {
                warnings.accept("a leader's clock was wrong: the state has a write of "
                        + Instant.ofEpochMilli(state.wallTimeMs()) + "; check the data, or restore a revision");
            }
            return new Rebuilt(state, archive.history(), clusterId);
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /** Downloads the newest intact snapshot, and returns its cluster id. */
    private long download(Path directory, RocksFormat format, Consumer<String> warnings) throws IOException {
        List<SnapshotName> candidates =
                window.snapshots().stream().filter(moment::isAtOrAfter).toList();
        for (int i = candidates.size() - 1; ; i--) {
            SnapshotName snapshot = candidates.get(i);
            try {
                long clusterId =
                        SnapshotTransfer.download(archive, snapshot, directory).getClusterId();
                format.verify(directory, snapshot.index());
                return clusterId;
            } catch (BackupException | DamageException e) {
                if (i == 0
                        || (e instanceof BackupException known
                                && known.kind() != BackupException.Kind.BACKUP_DAMAGED)) {
                    throw e;
                }
                warnings.accept(e.getMessage() + "; starting from an older snapshot");
                Directories.delete(directory);
            }
        }
    }

    private void applyChanges(StoredKeyspace state) throws IOException {
        // Timestamps never decrease, so they stay wrong after a clock has jumped ahead. The times of the uploads
        // recover.
        long savedByThen = window.changes().stream()
                .filter(object -> object.timeMs() != 0 && object.timeMs() <= moment.timeMs())
                .mapToLong(ChangesName::last)
                .max()
                .orElse(-1);
        for (ChangesName object : window.changes()) {
            boolean isNew = object.last() >= object.first()
                    && object.last() > state.applied().index();
            if (state.revision() >= moment.revision()
                    || (isNew && !apply(state, object, savedByThen))
                    || (object.timeMs() >= moment.timeMs() && object.last() >= savedByThen)) {
                return;
            }
        }
    }

    /** Returns false if the moment is within the object. */
    private boolean apply(StoredKeyspace state, ChangesName object, long savedByThen) throws IOException {
        String path = archive.path(object.name());
        BackupChanges changes = read(object, state.revision());
        // An object that ends at the revision is applied completely, so that its hash is compared.
        long lastRevision = object.revision() == moment.revision() ? Long.MAX_VALUE : moment.revision();
        for (BackupEntry entry : changes.getEntriesList()) {
            LogBatch batch = LogBatch.parseFrom(entry.getBatch());
            if (batch.getWallTimeMs() > moment.timeMs() && entry.getIndex() > savedByThen) {
                return false;
            }
            if (batch.getLevel() > FeatureLevel.NEWEST) {
                throw BackupException.tooNew(path, "feature level", batch.getLevel(), FeatureLevel.NEWEST);
            }
            state.applyUpTo(new LogPosition(entry.getTerm(), entry.getIndex()), batch, lastRevision);
            if (state.revision() >= lastRevision) {
                return false;
            }
        }
        if (changes.hasStateHash()
                && changes.getStateHash() != state.appliedState().hash()) {
            throw BackupException.damaged(
                    path + ": leads to another state than the cluster had; restore an earlier moment");
        }
        return true;
    }

    private BackupChanges read(ChangesName object, long reachedRevision) throws IOException {
        try {
            return BackupChanges.parseFrom(archive.read(object.name()));
        } catch (BackupException e) {
            throw new BackupException(
                    e.kind(), e.getMessage() + ". Revision " + reachedRevision + " can still be restored");
        }
    }
}
