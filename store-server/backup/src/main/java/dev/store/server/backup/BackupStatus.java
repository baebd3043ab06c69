package dev.store.server.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.v1.BackupReport;
import dev.store.raft.v1.BackupPosition;
import dev.store.server.kernel.metrics.MetricsCollector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The progress and the failures of this member's backups, for its status and metrics. Only the backup thread changes it. */
final class BackupStatus {

    private static final Logger LOG = LoggerFactory.getLogger(BackupStatus.class);

    /** The tasks that fail independently of each other. */
    enum Task {
        CHANGES("cannot save changes"),
        SNAPSHOT("cannot save a snapshot"),
        LEDGER("cannot save the results of its checks"),
        CHECK("cannot read the backup to check it"),
        RETENTION("cannot delete old backups"),
        VOTER("this member could not continue the backup as the leader");

        private final String failure;

        Task(String failure) {
            this.failure = failure;
        }
    }

    private final BackupSettings settings;
    private final BackupClock clock;
    private final Map<Task, String> failures = new ConcurrentSkipListMap<>();
    private final AtomicLong failureCount = new AtomicLong();
    private final AtomicLong gaps = new AtomicLong();
    private final AtomicLong lastGapIndex = new AtomicLong(-1);
    private final AtomicLong damageCount = new AtomicLong();
    private volatile long restorableMs;
    private volatile long snapshotMs;
    private volatile long progressNanos;

    // These fields describe the current role.
    @GuardedBy("this")
    private BackupReport report = BackupReport.getDefaultInstance();

    private volatile BackupPosition published = BackupPosition.getDefaultInstance();
    private volatile List<String> notes = List.of();

    /** The wall clock less the monotonic one, as of the times in the report. */
    @GuardedBy("this")
    private long clockOffsetMs;

    /** The damage in the last listing, which is counted already. */
    private Set<String> knownDamage = Set.of();

    BackupStatus(BackupSettings settings, BackupClock clock) {
        this.settings = settings;
        this.clock = clock;
        this.progressNanos = clock.nanos();
    }

    /** The times of checks move with a jump of the wall clock, so that their age stays true. */
    synchronized BackupReport report() {
        long jumpMs = clock.millis() - clock.nanos() / 1_000_000 - clockOffsetMs;
        if (Math.abs(jumpMs) > Timeline.SKEW_MS) {
            clockOffsetMs += jumpMs;
            LongUnaryOperator moved = timeMs -> timeMs == 0 ? 0 : timeMs + jumpMs;
            report = report.toBuilder()
                    .setLatestCheckedMs(moved.applyAsLong(report.getLatestCheckedMs()))
                    .setAllCheckedMs(moved.applyAsLong(report.getAllCheckedMs()))
                    .setTargetCheckedMs(moved.applyAsLong(report.getTargetCheckedMs()))
                    .build();
        }
        return report;
    }

    synchronized void update(UnaryOperator<BackupReport.Builder> change) {
        report = change.apply(report().toBuilder()).build();
    }

    /** The position for the other voters; an empty message unless this member leads and has saved an object. */
    BackupPosition published() {
        return published;
    }

    void publish(BackupPosition position) {
        published = position;
    }

    /** Records the latest moment that can be restored, and the snapshot that such a restore starts from. */
    void restorable(long timeMs, long revision, SnapshotName snapshot) {
        restorableMs = timeMs;
        snapshotMs = snapshot.timeMs();
        update(changed -> changed.setRestorableMs(timeMs).setRestorableRevision(revision));
    }

    /** Records what the leader's history can restore. */
    void listed(Coverage coverage) {
        coverage.windows().stream()
                .reduce((older, newer) -> newer)
                .ifPresentOrElse(last -> restorable(last.lastTimeMs(), last.lastRevision(), last.newest()), () -> {
                    restorableMs = 0;
                    update(BackupReport.Builder::clearRestorableMs);
                });
        List<String> damage = coverage.damage();
        Failures.first(damage.stream()
                        .filter(text -> !knownDamage.contains(text))
                        .toList())
                .forEach(this::damaged);
        knownDamage = Set.copyOf(damage);
        List<String> found = Failures.first(coverage.gaps());
        found.stream().filter(gap -> !report().getGapsList().contains(gap)).forEach(gap -> LOG.warn("backup: {}", gap));
        update(changed -> changed.clearGaps().addAllGaps(found));
        notes = Stream.concat(
                        coverage
                                .brokenEnd()
                                .map(cause ->
                                        "backup: the latest writes cannot be restored until a new snapshot is saved: "
                                                + cause)
                                .stream(),
                        Stream.of(coverage.ledger().getNotice())
                                .filter(notice -> !notice.isEmpty())
                                .map(notice ->
                                        "backup: " + notice + ". `store backup now --accept-gaps` clears this note"))
                .toList();
    }

    void damaged(String description) {
        LOG.warn("backup: found damage: {}", description);
        damageCount.incrementAndGet();
        update(changed -> changed.setLastDamage(description));
    }

    void succeeded(Task task) {
        if (task == Task.CHANGES) {
            progressNanos = clock.nanos();
        }
        if (failures.remove(task) != null) {
            LOG.info("backup: works again: task={}", task);
        }
    }

    void failed(Task task, Exception cause) {
        failureCount.incrementAndGet();
        String note = "backup: " + task.failure + ": " + Failures.describe(cause);
        if (!note.equals(failures.put(task, note))) {
            LOG.warn("{}", note);
        }
    }

    void gap(long index) {
        if (lastGapIndex.getAndSet(index) == index) {
            return;
        }
        gaps.incrementAndGet();
        LOG.warn(
                "backup: the log no longer has entry {}, so the backup has a gap and continues with a new snapshot",
                index);
    }

    /** Records that this member has become the leader, or is no longer the leader. */
    void roleChanged() {
        failures.clear();
        notes = List.of();
        published = BackupPosition.getDefaultInstance();
        update(BackupReport.Builder::clear);
    }

    /** Records that another member is responsible. */
    void idle() {
        failures.keySet().retainAll(Set.of(Task.VOTER));
        progressNanos = clock.nanos();
    }

    List<String> problems() {
        // A hung file system reports no failure.
        Duration stalled = clock.since(progressNanos);
        return failures.isEmpty() && stalled.compareTo(settings.interval().plusMinutes(1)) > 0
                ? List.of("backup: nothing was saved for " + stalled.toSeconds() + " s; check " + settings.target())
                : Stream.concat(failures.values().stream(), notes.stream()).toList();
    }

    void measure(MetricsCollector metrics) {
        metrics.gauge(
                        "store_backup_last_success_timestamp_seconds",
                        "Latest moment that this member knows to be restorable from the continuous backup; 0 if it knows none.",
                        // A time from a clock that was ahead would suppress the alert.
                        restorableMs > clock.millis() + 60_000 ? 0 : restorableMs / 1e3)
                .gauge(
                        "store_backup_last_snapshot_timestamp_seconds",
                        "Time of the latest verified snapshot that this member knows in the continuous backup.",
                        snapshotMs / 1e3)
                .gauge(
                        "store_backup_failing",
                        "1 if this member's status has a note about the continuous backup.",
                        !problems().isEmpty())
                .gauge(
                        "store_backup_last_check_timestamp_seconds",
                        "When this member, as the leader, last finished rereading the continuous backup; 0 if it has not.",
                        report().getAllCheckedMs() / 1e3)
                .gauge(
                        "store_backup_incomplete",
                        "1 if this member leads, and some revisions within the retention cannot be restored.",
                        report().getGapsCount() > 0)
                .counter(
                        "store_backup_damage",
                        "Times that this member found damaged or missing objects in the continuous backup.",
                        damageCount.get())
                .counter("store_backup_failures", "Failed attempts to save or delete backups.", failureCount.get())
                .counter("store_backup_gaps", "Times that the log was purged before it was backed up.", gaps.get());
    }
}
