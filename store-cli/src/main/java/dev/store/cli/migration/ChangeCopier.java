package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Writes the changes of a watch. A key that can no longer be copied is deleted, because its old value is stale. */
final class ChangeCopier implements Source.ChangeSink {
    private static final long IDLE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Mirror mirror;
    private final Importer importer;
    private final SourceGuard guard;
    private final Consents consents;
    private final Report report;
    private final LongConsumer progress;

    /** The deletions that the guard has not passed yet. */
    private final Set<ByteString> deleted = new LinkedHashSet<>();

    /** The revision of the last put. A watch delivers its events in order. */
    private long receivedRevision;

    private boolean hasNewDeletions;
    private long changes;
    private long flushedChanges;
    private long checkedNanos = System.nanoTime();

    ChangeCopier(Mirror mirror, Importer importer, SourceGuard guard, Consents consents, Report report) {
        this.mirror = mirror;
        this.importer = importer;
        this.guard = guard;
        this.consents = consents;
        this.report = report;
        this.progress = report.progress("changes received", 0);
    }

    /** Takes over the deletions that a pass has left, and returns how many of them still wait. */
    int resume(List<ByteString> extra) {
        extra.stream().filter(mirror.keys()::contains).forEach(deleted::add);
        flushDeletions();
        return deleted.size();
    }

    @Override
    public void put(Entry entry) {
        if (hasNewDeletions && deleted.contains(entry.key())) {
            // An application may be writing its defaults into a source that was just cleared.
            requireMostKept();
        }
        deleted.remove(entry.key());

        mirror.write(entry.key(), entry);
        receivedRevision = entry.metadata().modified();
        progress.accept(++changes);
    }

    @Override
    public void delete(ByteString key) {
        if (mirror.get(key) == null) {
            // This only drops a queued creation.
            mirror.write(key, null);
        } else {
            hasNewDeletions |= deleted.add(key);
        }
        progress.accept(++changes);
    }

    @Override
    public void ephemeral(ByteString key) {
        delete(key);
    }

    @Override
    public void omit(ByteString key, String reason) {
        leaveOut(key, reason, consents::requireIncomplete);
    }

    @Override
    public void lostLease(ByteString key, String reason) {
        leaveOut(key, reason, consents::requireLostLeases);
    }

    private void leaveOut(ByteString key, String reason, Consumer<String> requireConsent) {
        String example = Report.printable(key) + ": " + reason;
        requireConsent.accept(example);
        report.warn("cannot copy " + example);
        delete(key);
    }

    @Override
    public void renewed(List<Expiry> leases) {
        importer.extend(leases);
    }

    @Override
    public void flush() {
        if (System.nanoTime() - checkedNanos >= IDLE_CHECK_NANOS) {
            importer.requireOnlyWriter();
            checkedNanos = System.nanoTime();
        }
        mirror.flushThrough(receivedRevision);
        if (changes > flushedChanges) {
            flushDeletions();
            flushedChanges = changes;
        }
    }

    private void requireMostKept() {
        hasNewDeletions = false;
        long durable = deleted.stream()
                .filter(key -> Objects.requireNonNull(mirror.get(key)).isDurable())
                .count();
        guard.requireMostKept(
                deleted,
                mirror.durableCount() - durable,
                deleted.size() == mirror.keys().size());
    }

    private void flushDeletions() {
        requireMostKept();
        for (ByteString key : guard.followed(deleted)) {
            deleted.remove(key);
            mirror.write(key, null);
        }
        mirror.flush();
        if (!deleted.isEmpty()) {
            report.warnOfDeferral();
        }
    }
}
