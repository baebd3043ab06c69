package dev.store.server.service.backup;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.BackupSource;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.v1.BackupManifest;
import dev.store.server.service.backup.BackupStatus.Task;
import dev.store.server.settings.ServerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the backup current during one term of a leader. Only the backup thread uses it.
 *
 * <p>The archive is its only durable state: a new leader lists it and continues where it ends. No lock is needed, because objects hold
 * only committed entries. A deposed leader can therefore duplicate its successor's entries, but never contradict them.
 */
final class Archiver {

    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    /** A listing also finds objects that were deleted from outside. */
    private static final Duration LIST_INTERVAL = Duration.ofHours(1);

    /** A snapshot is taken early after this many bytes of changes, plus its own size, which bounds the time of a restore. */
    private static final long REPLAY_BYTES = 1L << 30;

    /** Limits a snapshot to 100 MiB/s, which leaves the disk to the log. */
    private static final Duration PART_PAUSE = Duration.ofMillis(20);

    private final Replica replica;
    private final BackupSource source;
    private final ServerSettings settings;
    private final Archive archive;
    private final BackupStatus status;
    private final BooleanSupplier stopping;
    private final long term;

    /** Null if the log does not continue the archive. */
    private @Nullable ChangesUpload changes;

    /** The snapshot that {@link #changes} continue; null if a new one is needed. */
    private @Nullable SnapshotName base;

    /** How much {@link #changes} may upload before a snapshot is due. */
    private long changesBudgetBytes;

    private long listAtNanos = System.nanoTime();
    private long changesAtNanos = listAtNanos;
    private long snapshotNotBeforeNanos = listAtNanos;

    Archiver(Replica replica, ServerSettings settings, Archive archive, BackupStatus status, BooleanSupplier stopping) {
        this.replica = replica;
        this.source = replica.backupSource();
        this.settings = settings;
        this.archive = archive;
        this.status = status;
        this.stopping = stopping;
        this.term = replica.term();
    }

    boolean isResponsible() {
        return !stopping.getAsBoolean() && replica.isLeader() && replica.term() == term;
    }

    /** Does the work that is due. */
    void run() throws IOException {
        if (isPast(listAtNanos)) {
            list();
        }
        saveChangesIfDue();
        if (isPast(snapshotNotBeforeNanos) && isSnapshotDue()) {
            long start = System.nanoTime();
            try {
                saveSnapshot();
                status.succeeded(Task.SNAPSHOT);
            } catch (IOException | RuntimeException e) {
                failed(Task.SNAPSHOT, e);
            }
            // Even if every attempt fails, snapshots take at most a third of the time.
            snapshotNotBeforeNanos = after(settings.backup().interval().plusNanos(2 * (System.nanoTime() - start)));
            listAtNanos = System.nanoTime();
        }
    }

    /** Saves the last changes of the term, because the cluster may get no other leader. */
    void finish() throws IOException {
        Keyspace.AppliedState state = source.applied();
        if (changes != null && changes.next() <= state.position().index()) {
            var unused = changes.upload(state, Math.max(1, Math.min(state.wallTimeMs(), System.currentTimeMillis())));
        }
    }

    /** Finds where the archive ends, and applies the retention. */
    private void list() throws IOException {
        long appliedIndex = source.applied().position().index();
        Catalog catalog = archive.catalog();
        List<Window> windows = catalog.windows();
        if (windows.isEmpty()) {
            base = null;
            changes = null;
            ForkCheck.reset(archive);
        } else {
            Window window = windows.get(windows.size() - 1);
            awaitAcknowledgedWrites();
            ForkCheck.require(archive, window, source);
            SnapshotName newest = window.newest();
            base = newest;
            changes = changesFrom(window.lastIndex() + 1);
            changesBudgetBytes = REPLAY_BYTES
                    + catalog.bytes(newest)
                    - window.changes().stream()
                            .filter(object -> object.first() > newest.index())
                            .mapToLong(ChangesName::bytes)
                            .sum();
            status.restorable(window.lastTimeMs(), newest);
        }
        listAtNanos =
                after(Collections.min(List.of(LIST_INTERVAL, settings.backup().retention())));
        long horizonMs =
                System.currentTimeMillis() - settings.backup().retention().toMillis();
        delete(catalog.obsolete(horizonMs, settings.backup().keepSnapshots(), appliedIndex));
    }

    private void delete(List<String> obsolete) {
        try {
            for (String name : obsolete) {
                requireResponsible();
                archive.delete(name);
                try {
                    saveChangesIfDue();
                } catch (IOException e) {
                    // A full target accepts changes again only after the deletions.
                    failed(Task.CHANGES, e);
                }
            }
            status.succeeded(Task.RETENTION);
        } catch (IOException | RuntimeException e) {
            failed(Task.RETENTION, e);
        }
    }

    /** After a Raft snapshot, changes are due at once: the log is purged, and a new member starts without it. */
    private void saveChangesIfDue() throws IOException {
        if (changes != null && (isPast(changesAtNanos) || source.snapshotIndex() >= changes.next())) {
            saveChanges(changes);
        }
    }

    private void saveChanges(ChangesUpload upload) throws IOException {
        long timeMs = System.currentTimeMillis();
        awaitAcknowledgedWrites();
        if (!upload.upload(source.applied(), timeMs)) {
            status.gap(upload.next());
            changes = null;
            base = null;
            return;
        }
        changesAtNanos = after(settings.backup().interval());
        SnapshotName snapshot = base;
        if (snapshot != null && archive.isCurrent(snapshot.name())) {
            status.restorable(timeMs, snapshot);
        } else {
            base = null;
        }
        status.succeeded(Task.CHANGES);
    }

    private boolean isSnapshotDue() {
        return base == null
                || changes == null
                || changes.uploadedBytes() > changesBudgetBytes
                // The clock may have been set back.
                || Math.abs(System.currentTimeMillis() - base.timeMs())
                        >= settings.backup().snapshotInterval().toMillis();
    }

    private void saveSnapshot() throws IOException {
        awaitAcknowledgedWrites();
        try (BackupSource.Checkpoint state = source.checkpoint()) {
            long timeMs = System.currentTimeMillis();
            // The changes must reach the snapshot before it exists, because the next leader continues from the newer of
            // the two.
            if (changes != null) {
                saveChanges(changes);
            }
            if (changes == null) {
                changes = changesFrom(state.index() + 1);
            }
            BackupManifest.Builder manifest = BackupManifest.newBuilder()
                    .setFeatureLevel(replica.featureLevel())
                    .setClusterId(replica.info().clusterId());
            SnapshotTransfer.upload(archive, state, timeMs, manifest, this::betweenParts);
            LOG.info(
                    "backup: snapshot saved and verified: revision={} after={}ms",
                    state.revision(),
                    System.currentTimeMillis() - timeMs);
        }
    }

    private void betweenParts() throws IOException {
        requireResponsible();
        if (replica.isDiskFull()) {
            throw new IOException("this member's disk is nearly full, and the upload would keep old files on it");
        }
        saveChangesIfDue();
        LockSupport.parkNanos(PART_PAUSE.toNanos());
    }

    private void awaitAcknowledgedWrites() {
        var unused = replica.fresh(
                        ReadOptions.getDefaultInstance(), settings.peer().readTimeout())
                .join();
    }

    private void requireResponsible() throws IOException {
        if (!isResponsible()) {
            throw new IOException("this member no longer leads");
        }
    }

    private void failed(Task task, Exception cause) {
        if (isResponsible()) {
            status.failed(task, cause);
        }
    }

    private ChangesUpload changesFrom(long index) {
        return new ChangesUpload(archive, source, settings.raft().stepOver(), index);
    }

    private static long after(Duration delay) {
        return System.nanoTime() + delay.toNanos();
    }

    private static boolean isPast(long nanos) {
        return System.nanoTime() - nanos >= 0;
    }
}
