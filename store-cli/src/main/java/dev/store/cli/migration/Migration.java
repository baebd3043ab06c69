package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a migration. The plan, the copy and the verification are each one {@link Pass}. So is the recovery from an
 * interruption, a compaction or a lost session, which therefore needs no position in the source.
 */
final class Migration {
    static final long PAUSE_MILLIS = 1_000;

    /** A restored cluster derives its first revision from the clock (ADR 0017), which is sure to exceed only this one. */
    private static final long HIGH_REVISION = 1L << 41;

    private final Source source;
    private final Mirror mirror;
    private final Report report;
    private final Importer importer;
    private final Consents consents;
    private final SourceGuard guard;
    private final @Nullable CatalogMigration catalog;

    Migration(Source source, Mirror mirror, Importer importer, Report report, Consents consents) {
        this.source = source;
        this.catalog = source.catalog();
        this.mirror = mirror;
        this.importer = importer;
        this.report = report;
        this.consents = consents;
        this.guard = new SourceGuard(mirror, importer, consents);
    }

    int dryRun(boolean contentOnly) throws IOException {
        mirror.load(report.progress("reading Store", 0));
        Plan plan = new Plan(
                source, mirror, new Pass(mirror, contentOnly, report.progress("reading the source", 0)), report);
        print(plan);
        return plan.pass.tally.withCatalog(Tally::differences) == 0 && consents.cover(plan.pass.tally)
                ? ExitCode.OK
                : ExitCode.DIFFERENT;
    }

    int run(boolean follow) throws IOException {
        Plan plan = plan("reading the source", 0);
        print(plan);
        approve(plan);
        if (follow) {
            follow(plan);
        } else if (plan.pass.tally.withCatalog(Tally::differences) > 0) {
            report.copied(copy(plan, false).tally);
            plan = plan("verifying", plan.pass.tally.entries);
            approve(plan);
        }
        Tally result = plan.pass.tally;
        if (plan.pass.differsWithoutExpiry || (plan.catalog != null && !plan.catalog.changes.isEmpty())) {
            report.comparison("differences", result, List.of());
            throw sourceChanged();
        }
        // The leases get their last deadlines, and the keys that have expired only in Store are written again.
        copy(plan, false);
        if (result.withCatalog(part -> part.entries) == 0) {
            throw noData("Check --prefix and --source-credential.");
        }
        importer.continueAbove(source.position().revision());
        report.verified(result, source.unchecked());
        return ExitCode.OK;
    }

    static LocalFailure sourceChanged() {
        return new LocalFailure(
                "SOURCE_CHANGED",
                "the source has changed during the copy",
                "Stop its writers and run the command again, or use --follow.",
                ExitCode.DIFFERENT);
    }

    static LocalFailure noData(String hint) {
        return new LocalFailure("KEY_NOT_FOUND", "the source shows no data to copy", hint, ExitCode.NO);
    }

    private Plan plan(String step, long expected) {
        mirror.loadOwned(report.progress("reading Store", 0));
        importer.requireOnlyWriter();
        return new Plan(source, mirror, new Pass(mirror, false, report.progress(step, expected)), report);
    }

    private void print(Plan plan) throws IOException {
        List<String> notes = new ArrayList<>(source.notes());
        if (plan.position.revision() > HIGH_REVISION) {
            notes.add(
                    "Warning: Store's revision will exceed " + plan.position.revision()
                            + ". To restore an older snapshot file, pass that as --above-revision, or the fencing tokens of all namespaces go back.");
        }
        if (plan.refusal == null) {
            report.comparison("plan", plan.pass.tally, notes);
        } else {
            report.refusedPlan(plan.pass.tally, notes, plan.refusal);
        }
    }

    /** Fails unless a plan may be carried out. */
    private void approve(Plan plan) {
        guard.requireSameHistory(source, plan);
        requireNoLoss(plan.pass);
        if (catalog != null && plan.catalog != null) {
            catalog.approve(plan.catalog);
        }
        if (plan.refusal != null) {
            throw plan.refusal;
        }
    }

    private void requireNoLoss(Pass pass) {
        consents.require(pass.tally);
        guard.requireMostKept(pass.extra, pass.durable, pass.data == 0);
    }

    /**
     * Carries out an approved plan. The deletions come first, because the plan counts on the room that they free.
     *
     * @param defers whether deletions beyond the guard's allowance wait
     */
    private Pass copy(Plan plan, boolean defers) {
        List<ByteString> deleted = defers ? guard.followed(plan.pass.extra) : plan.pass.extra;
        delete(deleted);
        List<Entry> parents = new ArrayList<>();
        List<Target.Change> puts = plan.puts();
        Pass pass =
                puts != null ? plan.pass : new Pass(mirror, false, report.progress("copying", plan.pass.tally.entries));
        if (puts != null) {
            puts.forEach(change -> put(change, parents));
        } else {
            pass.run(source, change -> {
                guard.requireNotDiverged(pass);
                put(change, parents);
            });
            requireNoLoss(pass);
            delete(defers ? List.of() : pass.extra);
            pass.tally.addDeleted(deleted);
        }
        mirror.flush();
        parents.forEach(parent -> mirror.write(parent.key(), parent));
        mirror.settle(plan.position.revision());
        importer.extend(List.copyOf(pass.leases.values()));
        if (defers && !consents.deletions && plan.catalog != null && plan.catalog.exceedsAllowance()) {
            pass.tally.catalog = null;
            report.warn(
                    "the catalog has lost many services, so its changes wait for the final run or --allow-deletions");
        } else if (catalog != null && plan.catalog != null) {
            // The copies get new indexes, which must not be lower than those that clients have seen.
            importer.continueAbove(plan.catalog.changes.isEmpty() ? 0 : plan.catalog.index);
            catalog.copy(plan.catalog, report.progress("copying the catalog", plan.catalog.changes.size()));
            pass.tally.catalog = plan.catalog.tally;
        }
        guard.copied();
        return pass;
    }

    private void delete(List<ByteString> keys) {
        keys.forEach(key -> mirror.write(key, null));
        mirror.flush();
    }

    /** A container or TTL znode could expire before its children arrive, so a new parent gets its type at the end. */
    private void put(Target.Change change, List<Entry> parents) {
        Entry entry = Objects.requireNonNull(change.after());
        boolean waits = change.before() == null
                && entry.expiry() != null
                && entry.metadata().znode().sequence() != 0;
        if (waits) {
            parents.add(entry);
        }
        mirror.write(entry.key(), waits ? entry.with(null) : entry);
    }

    private void follow(Plan approved) throws IOException {
        repeat(report, first -> {
            long startNanos = System.nanoTime();
            Plan plan = first ? approved : plan("reading the source", 0);
            if (!first) {
                approve(plan);
            }
            Pass copied = copy(plan, !first);
            ChangeCopier copier = new ChangeCopier(mirror, importer, guard, consents, report);
            copied.tally.deferred = copier.resume(copied.extra);
            long copiedNanos = System.nanoTime();
            report.following(copied.tally);
            source.follow(copier);
            // A source that changes all the time is scanned for at most half of the time.
            long passMillis = first ? 0 : (copiedNanos - startNanos) / 1_000_000;
            return Math.max(PAUSE_MILLIS, passMillis) - (System.nanoTime() - copiedNanos) / 1_000_000;
        });
    }

    /** One round of a run that follows. */
    interface Round {
        /** Returns the pause before the next round, in milliseconds. */
        long run(boolean first) throws IOException;
    }

    /** Runs until the process is stopped, or until a failure that a retry cannot fix. */
    static void repeat(Report report, Round round) throws IOException {
        for (boolean first = true; ; first = false) {
            long pauseMillis = PAUSE_MILLIS;
            try {
                pauseMillis = round.run(first);
            } catch (LocalFailure e) {
                requireTransient(report, e, e.exitCode());
            } catch (StoreException e) {
                requireTransient(report, e, ExitCode.of(e.code()));
            }
            pause(pauseMillis);
        }
    }

    private static void requireTransient(Report report, RuntimeException failure, int exitCode) {
        if (exitCode != ExitCode.UNAVAILABLE && exitCode != ExitCode.UNKNOWN) {
            throw failure;
        }
        report.warn(failure.getMessage() + "; retrying");
    }

    static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
