package dev.store.cli.migration;

import dev.store.api.v1.ConfigEntry;
import dev.store.cli.error.ExitCode;
import dev.store.cli.migration.Tally.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of a {@link Migration} for the configuration of one Nacos namespace. Each step is one {@link NacosPlan}. */
final class NacosMigration {
    private static final List<String> UNCHECKED =
            List.of("other namespaces", "services", "gray releases other than betas");

    private final NacosSource source;
    private final ConfigCopy store;
    private final Report report;
    private final Consents consents;
    private final NacosGuard guard;
    private final List<String> notes;

    /** What the last pass of a run that follows has left out; null before the first pass. */
    private @Nullable List<String> leftOut;

    /** @param notes sentences for the plan */
    NacosMigration(NacosSource source, ConfigCopy store, Report report, Consents consents, List<String> notes) {
        this.source = source;
        this.store = store;
        this.report = report;
        this.consents = consents;
        this.guard = new NacosGuard(source, store, consents);
        this.notes = notes;
    }

    int dryRun(boolean contentOnly) throws IOException {
        NacosPlan plan = new NacosPlan(source, store, contentOnly, report.progress("reading the source", 0));
        print(plan);
        return plan.tally.differences() + plan.tally.kept() == 0 && consents.cover(plan.tally)
                ? ExitCode.OK
                : ExitCode.DIFFERENT;
    }

    int run(boolean follow) throws IOException {
        NacosPlan plan = plan("reading the source");
        print(plan);
        approve(plan);
        if (follow) {
            NacosPlan first = plan;
            Migration.repeat(report, isFirst -> followOnce(isFirst ? first : null));
        }
        if (!plan.writes.isEmpty() || !plan.deletions.isEmpty()) {
            copy(plan);
            report.copied(plan.tally);
            plan = plan("verifying");
            approve(plan);
        }
        if (plan.tally.differences() > 0) {
            report.comparison("differences", plan.tally, List.of());
            throw Migration.sourceChanged();
        }
        if (plan.source.isEmpty()) {
            throw Migration.noData("Check --source-namespace, which takes the id and not the name, and --prefix.");
        }
        report.verified(plan.tally, UNCHECKED);
        return ExitCode.OK;
    }

    private NacosPlan plan(String step) {
        return new NacosPlan(source, store, false, report.progress(step, 0));
    }

    private void print(NacosPlan plan) throws IOException {
        List<String> all = new ArrayList<>(notes);
        all.add("Not copied: services and their instances, gray releases, users, roles and the history.");
        all.addAll(plan.notes());
        if (plan.refusal == null) {
            report.comparison("plan", plan.tally, all);
        } else {
            report.refusedPlan(plan.tally, all, plan.refusal);
        }
    }

    private void approve(NacosPlan plan) {
        guard.approve(plan);
        if (plan.tally.count(Finding.CHANGED) > 0 && !consents.incomplete) {
            throw Target.changed(
                    " at " + plan.tally.examples(Finding.CHANGED).getFirst(),
                    "Otherwise make the entry the same in both systems, or pass --allow-incomplete to copy only the others.");
        }
        consents.require(plan.tally);
        if (plan.refusal != null) {
            throw plan.refusal;
        }
    }

    private void copy(NacosPlan plan) {
        List<ConfigEntry> deletions = guard.deletionsToCopy(plan);
        LongConsumer progress = report.progress("copying", plan.writes.size());
        for (int i = 0; i < plan.writes.size(); i++) {
            store.write(plan.writes.get(i));
            progress.accept(i + 1L);
        }
        long peak = guard.peak(plan);
        deletions.forEach(copy -> store.delete(copy, peak));
        plan.tally.deferred = (long) plan.deletions.size() - deletions.size();
    }

    /**
     * Copies the current changes, and returns how long to pause.
     *
     * @param approved null if a new plan is needed
     */
    private long followOnce(@Nullable NacosPlan approved) throws IOException {
        long startNanos = System.nanoTime();
        NacosPlan plan = approved;
        if (plan == null) {
            plan = plan("reading the source");
            approve(plan);
        }
        long readMillis = (System.nanoTime() - startNanos) / 1_000_000;
        copy(plan);
        List<String> omitted = Stream.of(Finding.OMITTED, Finding.CHANGED)
                .map(plan.tally::examples)
                .flatMap(List::stream)
                .toList();
        List<String> reported = leftOut == null ? omitted : leftOut;
        omitted.stream()
                .filter(entry -> !reported.contains(entry))
                .forEach(entry -> report.warn("cannot copy " + entry));
        if (plan.tally.deferred > 0) {
            report.warnOfDeferral();
        }
        if (leftOut == null || plan.tally.differences() > plan.tally.deferred) {
            report.following(plan.tally);
        }
        leftOut = omitted;
        // Nacos' database is read for at most half of the time.
        return Math.max(Migration.PAUSE_MILLIS, readMillis);
    }
}
