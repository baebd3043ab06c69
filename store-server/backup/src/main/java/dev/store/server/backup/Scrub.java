package dev.store.server.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Rereads the objects that a restore needs, in passes, beginning with those of the latest moment. It also rereads the objects that are
 * recorded as damaged, because a fault can end. Only the backup thread uses it.
 */
final class Scrub {

    /** The backup thread then returns to its uploads. */
    private static final Duration SLICE = Duration.ofMillis(250);

    /** On average, the passes make one request or read this much in a second, unless that would take more than a day. */
    private static final int BYTES_A_SECOND = 64 << 10;

    /** Limits a pass to 50 MiB/s. */
    private static final long NANOS_A_BYTE = 20;

    /** An object that fails this often while another one can be read counts as damaged. */
    private static final int ATTEMPTS = 5;

    private final BackupContext context;
    private final BackupClock clock;
    private final OwnHistory history;

    /** The objects to read next; those in {@code urgent} first, also between passes. */
    private final Set<String> urgent = new LinkedHashSet<>();

    private final Set<String> rest = new LinkedHashSet<>();

    /** The objects that this pass has read. */
    private final Set<String> read = new HashSet<>();

    /** Whether the next pass follows this one at once. */
    private boolean repeat;

    private long readBytes;
    private int failedAttempts;
    private String lastIntact = "";
    private long passAtNanos;
    private long resumeAtNanos;

    Scrub(BackupContext context, OwnHistory history) {
        this.context = context;
        this.clock = context.clock();
        this.history = history;
        restart();
    }

    /** Discards the progress, and makes a pass due. */
    void restart() {
        List.of(urgent, rest, read).forEach(Set::clear);
        readBytes = 0;
        passAtNanos = clock.nanos();
        resumeAtNanos = passAtNanos;
    }

    /** Makes a pass due. One that has begun finishes first, or frequent calls would keep the retention from ever running. */
    void request() {
        repeat = !read.isEmpty();
        passAtNanos = clock.nanos();
    }

    /** Makes the next step read an object. */
    void suspect(String name) {
        urgent.add(name);
    }

    /** Reads for a moment. At the end of a pass, returns a retention of which every needed object was read in that pass. */
    Optional<Retention> step(Supplier<Retention> current) throws IOException {
        long endNanos = clock.after(SLICE);
        while (clock.isPast(resumeAtNanos) && drain(urgent, endNanos) && clock.isPast(passAtNanos)) {
            if (!drain(rest, endNanos)) {
                break;
            }
            Optional<Window> latest = history.coverage().latest();
            if (latest.isPresent()) {
                SnapshotName base = latest.get().newest();
                if (enqueue(
                        urgent,
                        Stream.concat(latest.get().changesAfter(base).map(ChangesName::name), base.objects()))) {
                    continue;
                }
                context.status().update(report -> report.setLatestCheckedMs(clock.millis()));
            }
            Retention retention = current.get();
            if (!enqueue(rest, retention.needed())) {
                finishPass();
                return Optional.of(retention);
            }
        }
        return Optional.empty();
    }

    private boolean enqueue(Set<String> queue, Stream<String> names) {
        return queue.addAll(names.filter(name -> !read.contains(name)).toList());
    }

    private void finishPass() {
        context.status()
                .update(report -> report.setAllCheckedMs(clock.millis())
                        .setCheckedObjects(read.size())
                        .setCheckedBytes(readBytes));
        Duration pause = Collections.min(List.of(
                Duration.ofSeconds(read.size() + readBytes / BYTES_A_SECOND),
                Duration.ofDays(1),
                // Deletions wait for the end of a pass.
                context.settings().retention().dividedBy(4)));
        restart();
        passAtNanos = clock.after(
                repeat
                        ? Duration.ZERO
                        : Collections.max(List.of(pause, context.settings().interval())));
        repeat = false;
    }

    /** Returns whether the queue is empty. */
    private boolean drain(Set<String> queue, long endNanos) throws IOException {
        if (queue.isEmpty()) {
            return true;
        }
        Map<String, String> damaged = new HashMap<>(history.coverage().ledger().getDamagedMap());
        try {
            Iterator<String> names = queue.iterator();
            while (names.hasNext() && !clock.isPast(endNanos) && check(names.next(), damaged)) {
                names.remove();
            }
        } finally {
            history.setDamaged(damaged);
        }
        return queue.isEmpty();
    }

    /** Returns false if the object must be read again later. */
    private boolean check(String name, Map<String, String> damaged) throws IOException {
        try {
            int bytes = history.archive().read(name).length;
            readBytes += bytes;
            lastIntact = name;
            damaged.remove(name);
            clock.pause(Duration.ofNanos(bytes * NANOS_A_BYTE));
        } catch (BackupException e) {
            damaged.putIfAbsent(name, Failures.describe(e));
        } catch (Archive.Unreadable e) {
            resumeAtNanos = context.retryAtNanos();
            if (!isReadable(history.position().getNewest()) && !isReadable(lastIntact)) {
                throw e;
            }
            if (!damaged.containsKey(name) && !RetryingTarget.isLasting(e.getCause()) && ++failedAttempts < ATTEMPTS) {
                return false;
            }
            resumeAtNanos = clock.nanos();
            damaged.putIfAbsent(name, Failures.describe(e));
        }
        failedAttempts = 0;
        if (clock.isPast(passAtNanos)) {
            read.add(name);
        }
        context.status().succeeded(BackupStatus.Task.CHECK);
        return true;
    }

    private boolean isReadable(String name) {
        try {
            return !name.isEmpty() && context.target().get(history.archive().path(name)) != null;
        } catch (IOException e) {
            return false;
        }
    }
}
