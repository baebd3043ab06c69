package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.Tally.Finding;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * The steps of a migration. The plan, the copy and the verification are each one {@link Pass}. So is the recovery from an
 * interruption, a compaction or a lost session, which therefore needs no position in the source.
 */
final class Migration {
    private static final long PAUSE_MILLIS = 1_000;

    private final Source source;
    private final Mirror mirror;
    private final Report report;
    private final boolean allowIncomplete;

    Migration(Source source, Mirror mirror, Report report, boolean allowIncomplete) {
        this.source = source;
        this.mirror = mirror;
        this.report = report;
        this.allowIncomplete = allowIncomplete;
    }

    int dryRun() throws IOException {
        mirror.load(report.progress("reading Store", 0));
        Tally plan = plan();
        boolean complete = allowIncomplete || plan.count(Finding.OMITTED) == 0;
        return plan.differences() == 0 && complete ? ExitCode.OK : ExitCode.DIFFERENT;
    }

    int run(boolean follow) throws IOException {
        load();
        Tally result = plan();
        requireComplete(result);
        if (follow) {
            follow(result.entries);
        } else if (result.differences() > 0) {
            report.copied(copy(result.entries));
            load();
            result = new Pass(mirror, false, report.progress("verifying", result.entries))
                    .run(source, this::requireComplete);
        } else {
            mirror.settle();
        }
        if (result.differences() > 0) {
            report.comparison("differences", result, List.of());
            throw new LocalFailure(
                    "SOURCE_CHANGED",
                    "the source has changed during the copy",
                    "Stop its writers and run the command again, or use --follow.",
                    ExitCode.DIFFERENT);
        }
        if (result.entries == 0) {
            throw new LocalFailure(
                    "KEY_NOT_FOUND",
                    "the source shows no data to copy",
                    "Check --prefix and --source-credential.",
                    ExitCode.NO);
        }
        report.verified(result);
        return ExitCode.OK;
    }

    private void load() {
        mirror.loadOwned(report.progress("reading Store", 0));
    }

    private Tally plan() throws IOException {
        Tally plan = new Pass(mirror, false, report.progress("reading the source", 0)).run(source, tally -> {});
        report.comparison("plan", plan, source.notes());
        return plan;
    }

    private Tally copy(long expected) {
        Pass pass = new Pass(mirror, true, report.progress("copying", expected));
        Tally tally = pass.run(source, this::requireComplete);
        LongConsumer progress =
                report.progress("raising sequence counters", pass.sequences().size());
        long done = 0;
        for (Map.Entry<ByteString, Long> counter : pass.sequences().entrySet()) {
            do {
                progress.accept(done);
            } while (!mirror.advanceSequence(counter.getKey(), counter.getValue()));
            done++;
        }
        return tally;
    }

    /** Runs until the process is stopped, or until a failure that a retry cannot fix. */
    private void follow(long expected) throws IOException {
        for (boolean first = true; ; first = false) {
            long pauseMillis = PAUSE_MILLIS;
            try {
                long startNanos = System.nanoTime();
                if (!first) {
                    load();
                }
                Tally copied = copy(first ? expected : 0);
                long copiedNanos = System.nanoTime();
                report.following(copied);
                source.follow(new ChangeCopier());
                // A source that changes all the time is scanned for at most half of the time.
                long passMillis = first ? 0 : (copiedNanos - startNanos) / 1_000_000;
                pauseMillis = Math.max(PAUSE_MILLIS, passMillis) - (System.nanoTime() - copiedNanos) / 1_000_000;
            } catch (LocalFailure e) {
                requireTransient(e, e.exitCode());
            } catch (StoreException e) {
                requireTransient(e, ExitCode.of(e.code()));
            }
            pause(pauseMillis);
        }
    }

    private void requireTransient(RuntimeException failure, int exitCode) {
        if (exitCode != ExitCode.UNAVAILABLE && exitCode != ExitCode.UNKNOWN) {
            throw failure;
        }
        report.warn(failure.getMessage() + "; retrying");
    }

    static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void requireComplete(Tally tally) {
        if (!allowIncomplete && tally.count(Finding.OMITTED) > 0) {
            throw incomplete(tally.examples(Finding.OMITTED).get(0));
        }
    }

    private static LocalFailure incomplete(String example) {
        return new LocalFailure(
                "MIGRATION_INCOMPLETE",
                "cannot copy " + example,
                "Remove the cause, or pass --allow-incomplete to continue without such data.",
                ExitCode.CONFLICT);
    }

    /** Writes the changes of a watch. A key that can no longer be copied is deleted, because its old value is stale. */
    private final class ChangeCopier implements Source.ChangeSink {
        private final LongConsumer progress = report.progress("changes received", 0);
        private long changes;

        @Override
        public void put(Entry entry) {
            mirror.write(entry.key(), entry);
            progress.accept(++changes);
        }

        @Override
        public void delete(ByteString key) {
            mirror.write(key, null);
            progress.accept(++changes);
        }

        @Override
        public void ephemeral(ByteString key) {
            delete(key);
        }

        @Override
        public void omit(ByteString key, String reason) {
            String example = Report.printable(key) + ": " + reason;
            if (!allowIncomplete) {
                throw incomplete(example);
            }
            report.warn("cannot copy " + example);
            delete(key);
        }

        @Override
        public void flush() {
            mirror.flush();
        }
    }
}
