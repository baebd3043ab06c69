package dev.store.server.backup;

import dev.store.api.v1.BackupNowResponse;
import dev.store.raft.BackupSource;
import dev.store.raft.keyspace.Keyspace;
import dev.store.server.backup.BackupStatus.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the backup current and intact during one term of a leader. Only the backup thread uses it.
 *
 * <p>A new leader lists the history and continues where it ends. No lock is needed, because objects hold only committed entries. A deposed
 * leader can therefore duplicate its successor's entries, but never contradict them.
 *
 * <p>Every surprise has the same remedy, {@link #reload}: list the history, upload what it lacks and the log still has, and take a snapshot
 * if the latest moment was affected.
 */
final class Archiver {

    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    /** A listing finds objects that were deleted from outside. It costs a request for each 1,000 objects. */
    private static final Duration LIST_PAUSE_AN_OBJECT = Duration.ofMillis(30);

    /** A snapshot is taken early after this many bytes of changes, plus its own size, which bounds the time of a restore. */
    private static final long REPLAY_BYTES = 1L << 30;

    /** Limits a snapshot to 100 MiB/s, which leaves the disk to the log. */
    private static final Duration PART_PAUSE = Duration.ofMillis(20);

    private final BackupContext context;
    private final BackupSettings settings;
    private final BackupStatus status;
    private final BackupClock clock;
    private final LeaderTerm term;
    private final BackupSource source;
    private final OwnHistory history;
    private final Scrub scrub;
    private final Neighbors neighbors;

    /** Null if the log does not continue the history. */
    private @Nullable ChangesUpload changes;

    /** The snapshot that {@link #changes} continue; null if the latest moment cannot be restored. */
    private @Nullable SnapshotName base;

    /** The last snapshot that this leader began and did not finish. */
    private @Nullable SnapshotName abandoned;

    /** How much {@link #changes} may upload before a snapshot is due. */
    private long changesBudgetBytes;

    /** The log no longer has the entries from this index on, so no hole up to it can be filled. */
    private long purgedIndex = -1;

    /** Counts the listings that showed another backup than the one that this leader had written to. */
    private int replacements;

    /** The damage that the last {@link #reload} has dealt with. */
    private Map<String, String> listedDamage = Map.of();

    private boolean snapshotWanted;
    private long reloadAtNanos;
    private long savedAtNanos;
    private long changesAtNanos;
    private long changesNotBeforeNanos;
    private long snapshotAtNanos;
    private long snapshotNotBeforeNanos;

    Archiver(BackupContext context, LeaderTerm term) {
        this.context = context;
        this.settings = context.settings();
        this.status = context.status();
        this.clock = context.clock();
        this.term = term;
        this.source = term.source();
        this.history = new OwnHistory(context, term);
        this.neighbors = new Neighbors(context);
        this.scrub = new Scrub(context, history);
        reloadAtNanos = clock.nanos();
        savedAtNanos = reloadAtNanos;
        changesAtNanos = reloadAtNanos;
        changesNotBeforeNanos = reloadAtNanos;
        snapshotNotBeforeNanos = reloadAtNanos;
    }

    boolean isResponsible() {
        return term.isCurrent();
    }

    /** Does the work that is due. The steps fail independently, because a full target accepts uploads only after deletions. */
    void run() throws IOException {
        if (clock.isPast(reloadAtNanos)) {
            reload();
            neighbors.report(history.coverage());
        }
        saveChangesIfDue();
        if (!isSnapshotDue()) {
            status.succeeded(Task.SNAPSHOT);
        } else if (clock.isPast(snapshotNotBeforeNanos)) {
            attempt(Task.SNAPSHOT, this::saveSnapshot);
        }
        attempt(Task.CHECK, this::check);
    }

    /** Serves {@code store backup now}. */
    BackupNowResponse.Builder saveNow(boolean acceptGaps) throws IOException {
        reload();
        SnapshotName saved = saveSnapshot();
        scrub.request();
        attempt(Task.CHECK, this::check);
        if (!saved.equals(base)) {
            throw new IOException("the new snapshot is damaged already");
        }
        if (acceptGaps) {
            history.acceptGaps();
        }
        history.saveLedger();
        status.listed(history.coverage());
        return BackupNowResponse.newBuilder()
                .setHistory(history.coverage().history())
                .setRevision(saved.revision())
                .setSizeBytes(history.coverage().catalog().bytes(saved))
                .addAllGaps(status.report().getGapsList());
    }

    /** Saves the last changes of the term, because the cluster may get no other leader. */
    void finish() throws IOException {
        Keyspace.AppliedState state = source.applied();
        if (changes != null && changes.next() <= state.position().index()) {
            history.remember(history.position().getNewest());
            var _ = changes.upload(state, Math.max(1, Math.min(state.wallTimeMs(), clock.millis())));
        }
    }

    private void reload() throws IOException {
        reloadAtNanos = clock.nanos();
        list();
        if (fillHoles()) {
            list();
        }
        Coverage coverage = history.coverage();
        long lastIndex = coverage.catalog().lastIndex();
        changes = lastIndex < 0 ? null : changesFrom(lastIndex + 1);
        coverage.latest().ifPresentOrElse(this::continueFrom, () -> base = null);
        listedDamage = coverage.ledger().getDamagedMap();
        status.listed(coverage);
        reloadAtNanos = clock.after(settings.interval()
                .multipliedBy(2)
                .plus(LIST_PAUSE_AN_OBJECT.multipliedBy(coverage.catalog().size())));
        attempt(Task.LEDGER, this::saveLedger);
    }

    private void list() throws IOException {
        if (!history.reload()) {
            replacements++;
            scrub.restart();
            status.update(report -> report.clearLatestCheckedMs().clearAllCheckedMs());
        }
    }

    private void saveLedger() throws IOException {
        history.saveLedger();
        status.succeeded(Task.LEDGER);
    }

    private void continueFrom(Window window) {
        SnapshotName from = base;
        if (from == null || !window.snapshots().contains(from)) {
            Coverage coverage = history.coverage();
            List<SnapshotName> listed = coverage.catalog().snapshots();
            snapshotWanted |= from != null || !listed.get(listed.size() - 1).equals(window.newest());
            from = window.newest();
            base = from;
            // If either clock was wrong, this costs one early snapshot.
            long leftMs = settings.snapshotInterval().toMillis() - Math.abs(clock.millis() - from.timeMs());
            snapshotAtNanos = clock.after(Duration.ofMillis(Math.max(0, leftMs)));
        }
        changesBudgetBytes = REPLAY_BYTES
                + history.coverage().catalog().bytes(from)
                - window.changesAfter(from).mapToLong(ChangesName::bytes).sum();
    }

    /** Uploads missing or damaged changes again, newest first, as far as the log reaches. Returns whether it has written any. */
    private boolean fillHoles() {
        Coverage coverage = history.coverage();
        List<Coverage.Hole> holes = coverage.holes();
        Map<String, String> damaged = new HashMap<>(coverage.ledger().getDamagedMap());
        long endNanos = clock.after(settings.interval());
        boolean filled = false;
        snapshotWanted |= coverage.brokenEnd().isPresent();
        for (int i = holes.size() - 1; i >= 0 && holes.get(i).first() > purgedIndex && !clock.isPast(endNanos); i--) {
            Coverage.Hole hole = holes.get(i);
            try {
                if (changesFrom(hole.first()).repeat(hole.last(), damaged::remove)) {
                    status.damaged(
                            coverage.history() + ": " + hole.describe() + ", so the leader has saved them again");
                    filled = true;
                } else {
                    purgedIndex = hole.first();
                }
            } catch (IOException e) {
                LOG.warn("backup: {}, and cannot be saved again: {}", hole.describe(), Failures.describe(e));
            }
        }
        history.setDamaged(damaged);
        return filled;
    }

    private void check() throws IOException {
        Optional<Retention> verified =
                scrub.step(() -> Retention.of(history.coverage(), settings, clock.since(savedAtNanos)));
        if (verified.isPresent()) {
            status.succeeded(Task.CHECK);
            attempt(Task.RETENTION, () -> expire(verified.get()));
        }
        // Damage to older moments waits for a listing, because there can be thousands of such objects.
        boolean urgent = base != null
                && history.coverage()
                        .latest()
                        .filter(window -> window.snapshots().contains(base))
                        .isEmpty();
        if ((urgent || verified.isPresent())
                && !listedDamage.equals(history.coverage().ledger().getDamagedMap())) {
            reload();
        }
    }

    private void expire(Retention retention) throws IOException {
        retention.anchor().ifPresent(history::expireBefore);
        attempt(Task.LEDGER, this::saveLedger);
        delete(
                retention.obsolete(),
                retention
                        .anchor()
                        .map(anchor -> "the verified " + anchor.name() + " and later objects replace them")
                        .orElse("they are unfinished snapshots, whose states the verified backup has"));
        delete(history.oldLedgers(), "a newer ledger replaces them");
        status.succeeded(Task.RETENTION);
    }

    private void delete(List<String> names, String reason) throws IOException {
        if (names.isEmpty() || !settings.delete()) {
            return;
        }
        // Only a leader knows that unfinished parts in its listing are not a successor's.
        requireResponsible();
        LOG.info(
                "backup: deleting {} objects of {}, from {} to {}: {}",
                names.size(),
                history.coverage().history(),
                names.get(0),
                names.get(names.size() - 1),
                reason);
        int seen = replacements;
        try {
            retrying(Task.RETENTION, () -> betweenObjects(seen)).deleteAll(names, () -> betweenObjects(seen));
        } finally {
            reloadAtNanos = clock.nanos();
        }
    }

    /** After a Raft snapshot, changes are due at once: the log is purged, and a new member starts without it. */
    private void saveChangesIfDue() {
        if (changes != null
                && clock.isPast(changesNotBeforeNanos)
                && (clock.isPast(changesAtNanos) || source.snapshotIndex() >= changes.next())) {
            changesNotBeforeNanos = context.retryAtNanos();
            attempt(Task.CHANGES, this::saveChanges);
        }
    }

    private void saveChanges() throws IOException {
        // The previous object shows that this is still the same target, and not an empty mount point.
        String previous = history.position().getNewest();
        if (!previous.isEmpty() && !isIntact(previous)) {
            reload();
        }
        ChangesUpload upload = changes;
        if (upload == null) {
            return;
        }
        long timeMs = clock.millis();
        term.awaitAcknowledgedWrites();
        Keyspace.AppliedState state = source.applied();
        history.remember(history.position().getNewest());
        Optional<String> written = upload.upload(state, timeMs);
        if (written.isEmpty()) {
            status.gap(upload.next());
            changes = null;
            base = null;
            return;
        }
        saved(written.get());
        changesAtNanos = clock.after(settings.interval());
        changesNotBeforeNanos = clock.nanos();
        SnapshotName snapshot = base;
        if (snapshot != null && isIntact(snapshot.name())) {
            status.restorable(timeMs, state.revision(), snapshot);
        }
        status.succeeded(Task.CHANGES);
    }

    private void saved(String name) {
        savedAtNanos = clock.nanos();
        history.remember(name);
        status.publish(history.position());
    }

    /** Also asks for a snapshot if the object has another key than new objects get. */
    private boolean isIntact(String name) throws IOException {
        try {
            if (!history.archive().hasCurrentKey(name) && !snapshotWanted) {
                LOG.warn(
                        "backup: the key has changed; keep a copy of this member's backup.key-file, whose keys are {}",
                        history.archive().envelope().fingerprints());
                snapshotWanted = true;
            }
            return true;
        } catch (BackupException | Archive.Unreadable e) {
            scrub.suspect(name);
            return false;
        }
    }

    private boolean isSnapshotDue() {
        return snapshotWanted
                || base == null
                || changes == null
                || changes.uploadedBytes() > changesBudgetBytes
                || clock.isPast(snapshotAtNanos);
    }

    private SnapshotName saveSnapshot() throws IOException {
        long startNanos = clock.nanos();
        try {
            attempt(Task.SNAPSHOT, this::deleteAbandoned);
            SnapshotName saved = uploadSnapshot();
            saved(saved.name());
            base = saved;
            snapshotWanted = false;
            snapshotAtNanos = startNanos + settings.snapshotInterval().toNanos();
            reload();
            if (!saved.equals(base)) {
                throw new IOException(
                        "the target does not list all objects of " + saved.name() + " and the later changes");
            }
            LOG.info(
                    "backup: snapshot saved and verified: revision={} after={}ms",
                    saved.revision(),
                    clock.since(startNanos).toMillis());
            status.succeeded(Task.SNAPSHOT);
            if (status.report().getLatestCheckedMs() == 0) {
                scrub.request();
            }
            return saved;
        } finally {
            // Even if every attempt fails, snapshots take at most a third of the time.
            snapshotNotBeforeNanos =
                    clock.after(settings.interval().plus(clock.since(startNanos).multipliedBy(2)));
        }
    }

    private void deleteAbandoned() throws IOException {
        SnapshotName failed = abandoned;
        if (failed != null) {
            Catalog catalog = history.archive().catalog();
            if (catalog.unfinishedSnapshots().anyMatch(failed::equals)) {
                delete(catalog.parts(failed.partPrefix()).toList(), "their upload has failed");
                status.succeeded(Task.RETENTION);
            }
        }
    }

    private SnapshotName uploadSnapshot() throws IOException {
        term.awaitAcknowledgedWrites();
        try (BackupSource.Checkpoint state = source.checkpoint()) {
            long timeMs = clock.millis();
            // The changes must reach the snapshot before it exists, or they would seem to have a hole.
            saveChanges();
            if (changes == null) {
                changes = changesFrom(state.index() + 1);
            }
            int seen = replacements;
            abandoned = new SnapshotName(state.index(), timeMs, 0, 0);
            SnapshotName saved = SnapshotTransfer.upload(
                    retrying(Task.SNAPSHOT, () -> betweenParts(seen)),
                    state,
                    timeMs,
                    term.manifest(),
                    () -> betweenParts(seen));
            abandoned = null;
            return saved;
        }
    }

    /** The history, for a long task that reports each failure and goes on. */
    private Archive retrying(Task task, Step beforeRetry) {
        Archive archive = history.archive();
        Target target = new RetryingTarget(archive.target(), clock, failure -> {
            status.failed(task, failure);
            beforeRetry.run();
        });
        return new Archive(target, archive.envelope(), archive.history());
    }

    private void betweenParts(int seenReplacements) throws IOException {
        if (term.isDiskFull()) {
            throw new IOException("this member's disk is nearly full, and the upload would keep old files on it");
        }
        betweenObjects(seenReplacements);
        clock.pause(PART_PAUSE);
    }

    /** Keeps the changes current during a long task, and aborts that task if its premises no longer hold. */
    private void betweenObjects(int seenReplacements) throws IOException {
        requireResponsible();
        saveChangesIfDue();
        if (replacements != seenReplacements) {
            throw new IOException("the target has lost objects meanwhile");
        }
    }

    private void requireResponsible() throws IOException {
        if (!term.isCurrent()) {
            throw new IOException("this member no longer leads");
        }
    }

    private void attempt(Task task, Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            if (term.isCurrent()) {
                status.failed(task, e);
            }
        }
    }

    private ChangesUpload changesFrom(long index) {
        return new ChangesUpload(
                history.archive(), source, context.node().raft().stepOver(), index);
    }
}
