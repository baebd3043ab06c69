package dev.store.server.backup;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.storage.DamageException;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state at one moment: it applies the archived log to the newest snapshot before that moment. Apply is deterministic, so
 * every node that does this gets the same state. It runs once.
 */
public final class Replay {

    private final Coverage history;
    private final Archive archive;
    private final Window window;
    private final Moment moment;
    private final Progress progress;

    /** Infinite for a time. */
    private final long revision;

    /** Null for a revision. */
    private final @Nullable TimeBound time;

    /**
     * The result.
     *
     * @param state open; the caller closes it
     * @param clusterId the id in the response headers of the cluster that saved it
     * @param timeMs the time of the last write, or of its upload if its timestamp is from a clock that was ahead
     */
    public record Rebuilt(StoredKeyspace state, String history, long clusterId, long timeMs) {}

    Replay(Coverage history, Moment moment, Progress progress) {
        this.history = history;
        this.archive = history.archive();
        this.window = history.find(moment)
                .or(() -> history.withDamaged(Map.of()).find(moment))
                .orElseThrow();
        this.moment = moment;
        this.progress = progress;
        this.revision = moment.isLatest() ? window.lastRevision() : moment.revision();
        this.time = moment.isTime() ? new TimeBound(history.timeline(), window, moment.timeMs()) : null;
    }

    /** What the leader's clock showed. An entry's timestamp never decreases, so it stays wrong after a clock was ahead. */
    static long clockMs(LogBatch batch) {
        return batch.hasClockMs() ? batch.getClockMs() : batch.getWallTimeMs();
    }

    Coverage history() {
        return history;
    }

    /** Whether both are known to rebuild the same revision. */
    boolean isSameAs(Replay other) {
        return archive.history().equals(other.archive.history())
                && revision == other.revision
                && moment.timeMs() == other.moment.timeMs();
    }

    /** Whether the cluster that saved the history may still run. */
    public boolean isRecent() {
        return history.isRecent();
    }

    /** The last time that the history can restore; 0 if it has no trusted one. */
    public long endMs() {
        return history.windows().stream().mapToLong(Window::lastTimeMs).reduce(window.lastTimeMs(), Math::max);
    }

    /** The last revision that the history can restore. */
    public long endRevision() {
        return history.windows().stream().mapToLong(Window::lastRevision).reduce(window.lastRevision(), Math::max);
    }

    /** The highest revision that the history mentions, whether or not it can be restored. */
    public long highestRevision() {
        return history.catalog().marks().stream()
                .mapToLong(Mark::revision)
                .max()
                .orElse(0);
    }

    /** Rebuilds the state in a scratch directory, which the caller deletes. */
    public Rebuilt run(Path scratch) throws IOException {
        Path directory = scratch.resolve("state");
        RocksFormat format = new RocksFormat(scratch.resolve("native"));
        long clusterId = download(directory, format);
        StoredKeyspace state = format.open(directory);
        try {
            applyChanges(state);
            if (time != null) {
                time.requireCertain(state.revision());
            }
            if (time != null && state.wallTimeMs() - Timeline.SKEW_MS > window.lastTimeMs()) {
                progress.warn("a leader's clock was wrong: the state has a write of "
                        + Instant.ofEpochMilli(state.wallTimeMs()));
            }
            long timeMs = window.marks().stream()
                    .filter(mark -> mark.index() >= state.applied().index())
                    .findFirst()
                    .map(Mark::timeMs)
                    .filter(savedMs -> savedMs < state.wallTimeMs() - Timeline.SKEW_MS)
                    .orElse(state.wallTimeMs());
            return new Rebuilt(state, archive.history(), clusterId, timeMs);
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /** Downloads the newest usable snapshot, and returns its cluster id. */
    private long download(Path directory, RocksFormat format) throws IOException {
        long lastIndex = time == null ? Long.MAX_VALUE : time.firstIndex();
        List<SnapshotName> candidates = window.snapshots().stream()
                .filter(snapshot -> snapshot.revision() <= revision && snapshot.index() <= lastIndex)
                .toList();
        Set<String> reported = new HashSet<>();
        for (int i = candidates.size() - 1; ; i--) {
            SnapshotName snapshot = candidates.get(i);
            try {
                long clusterId = SnapshotTransfer.download(archive, snapshot, directory, progress)
                        .getClusterId();
                progress.working("checking the snapshot");
                format.verify(directory, snapshot.index());
                return clusterId;
            } catch (BackupException | DamageException | Archive.Unreadable e) {
                if (i == 0
                        || (e instanceof BackupException known
                                && known.kind() == BackupException.Kind.BACKUP_TOO_NEW)) {
                    throw e;
                }
                if (reported.add(Failures.describe(e))) {
                    progress.warn(Failures.describe(e) + "; trying an older snapshot");
                }
                archive.requireReachable();
                Directories.delete(directory);
            }
        }
    }

    /** An object that cannot be read is skipped, because the leader may have saved its entries again. */
    private void applyChanges(StoredKeyspace state) throws IOException {
        long start = state.applied().index();
        long end = time == null ? window.lastIndex() : time.lastIndex();
        long reached = start;
        BackupChanges previous = null;
        BackupException failure = BackupException.damaged(archive.history() + ": its changes end too early");
        for (ChangesName object : window.changes()) {
            if (state.revision() >= revision || reached >= end || object.first() > reached + 1) {
                break;
            }
            if (object.last() <= reached) {
                continue;
            }
            progress.working("applying changes: revision " + state.revision()
                    + (time == null ? " of " + revision : ", " + (reached - start) * 100 / (end - start) + " %"));
            byte[] content;
            try {
                content = archive.read(object.name());
            } catch (BackupException e) {
                failure = e;
                continue;
            } catch (Archive.Unreadable e) {
                archive.requireReachable();
                failure = BackupException.damaged(Failures.describe(e));
                continue;
            }
            BackupChanges changes = BackupChanges.parseFrom(content);
            // Both clusters may have stopped before a leader could record the mix.
            if (previous != null && MixedRange.contradict(previous, changes, object.first(), reached)) {
                throw BackupException.damaged(archive.history() + ": "
                        + new MixedRange(object.first(), reached).describe() + "; restore an earlier moment");
            }
            if (!apply(state, object, changes)) {
                return;
            }
            previous = changes;
            reached = object.last();
        }
        if (time == null ? state.revision() < revision : reached < end) {
            throw new BackupException(
                    failure.kind(), failure.getMessage() + ". Revision " + state.revision() + " can still be restored");
        }
    }

    /** Returns false if the moment is within the object. */
    private boolean apply(StoredKeyspace state, ChangesName object, BackupChanges changes) throws IOException {
        String path = archive.path(object.name());
        // An object that ends at the revision is applied completely, so that its hash is compared.
        long lastRevision = object.revision() == revision ? Long.MAX_VALUE : revision;
        for (BackupEntry entry : changes.getEntriesList()) {
            if (entry.getIndex() <= state.applied().index()) {
                continue;
            }
            LogBatch batch = LogBatch.parseFrom(entry.getBatch());
            if (time != null && !time.includes(entry.getIndex(), batch, state.revision())) {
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
}
