package dev.store.server.service.backup;

import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.settings.BackupSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The progress and the failures of this member's backups, for its status and metrics. Thread-safe. */
final class BackupStatus {

    private static final Logger LOG = LoggerFactory.getLogger(BackupStatus.class);

    /** The tasks that fail independently of each other. */
    enum Task {
        CHANGES("cannot save changes"),
        SNAPSHOT("cannot save a snapshot"),
        RETENTION("cannot delete old backups");

        private final String failure;

        Task(String failure) {
            this.failure = failure;
        }
    }

    private final BackupSettings settings;
    private final Map<Task, String> failures = new ConcurrentSkipListMap<>();
    private final AtomicLong failureCount = new AtomicLong();
    private final AtomicLong gaps = new AtomicLong();
    private final AtomicLong lastGapIndex = new AtomicLong(-1);
    private volatile long restorableMs;
    private volatile long snapshotMs;
    private volatile long progressNanos = System.nanoTime();

    BackupStatus(BackupSettings settings) {
        this.settings = settings;
    }

    /** Records the latest moment that can be restored, and the snapshot that such a restore starts from. */
    void restorable(long timeMs, SnapshotName snapshot) {
        restorableMs = timeMs;
        snapshotMs = snapshot.timeMs();
    }

    void succeeded(Task task) {
        progressNanos = System.nanoTime();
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

    /** Records that another member is responsible. */
    void idle() {
        failures.clear();
        progressNanos = System.nanoTime();
    }

    List<String> problems() {
        // A hung file system reports no failure.
        Duration stalled = Duration.ofNanos(System.nanoTime() - progressNanos);
        return failures.isEmpty() && stalled.compareTo(settings.interval().plusMinutes(1)) > 0
                ? List.of("backup: nothing was saved for " + stalled.toSeconds() + " s; check " + settings.target())
                : List.copyOf(failures.values());
    }

    void measure(MetricsCollector metrics) {
        metrics.gauge(
                        "store_backup_last_success_timestamp_seconds",
                        "Latest moment that this member knows to be restorable from the continuous backup; 0 if it knows none.",
                        // A time from a clock that was ahead would suppress the alert.
                        restorableMs > System.currentTimeMillis() + 60_000 ? 0 : restorableMs / 1e3)
                .gauge(
                        "store_backup_last_snapshot_timestamp_seconds",
                        "Time of the latest verified snapshot that this member knows in the continuous backup.",
                        snapshotMs / 1e3)
                .gauge(
                        "store_backup_failing",
                        "1 if this member leads, and cannot save or delete backups.",
                        !problems().isEmpty())
                .counter("store_backup_failures", "Failed attempts to save or delete backups.", failureCount.get())
                .counter("store_backup_gaps", "Times that the log was purged before it was backed up.", gaps.get());
    }
}
