package dev.store.jepsen.run;

import dev.store.jepsen.checker.AuthorizationChecker;
import dev.store.jepsen.checker.BankChecker;
import dev.store.jepsen.checker.ElectionChecker;
import dev.store.jepsen.checker.ExactlyOnceChecker;
import dev.store.jepsen.checker.ExpiryBoundChecker;
import dev.store.jepsen.checker.FencingChecker;
import dev.store.jepsen.checker.Histories;
import dev.store.jepsen.checker.LeaseChecker;
import dev.store.jepsen.checker.ListAppendChecker;
import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.checker.LockRetentionChecker;
import dev.store.jepsen.checker.MajoritySyncChecker;
import dev.store.jepsen.checker.MutualExclusionChecker;
import dev.store.jepsen.checker.NumberReuseChecker;
import dev.store.jepsen.checker.RegistryChecker;
import dev.store.jepsen.checker.Restores;
import dev.store.jepsen.checker.SetFullChecker;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.checker.VersionsChecker;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import dev.store.jepsen.workload.AccessWorkload;
import dev.store.jepsen.workload.BankWorkload;
import dev.store.jepsen.workload.CuratorWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Selects and runs the checkers for a history's workload. */
public final class HistoryChecks {
    private static final Duration SEARCH = Duration.ofMinutes(2);
    /** How late an instance may expire: the default of {@code limits.lease-extension}. Other leases have a tighter bound. */
    private static final Duration LATENESS = Duration.ofMinutes(2);

    private static final int PERMITS = 3;

    private HistoryChecks() {}

    /** The workload that a history names. Throws IllegalArgumentException if it names none. */
    public static WorkloadKind workload(History history) {
        List<Operation> found = history.calls("run");
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "the history has no run operation (expected: one, which names the workload)");
        }
        return WorkloadKind.of(found.get(0).key());
    }

    /** Runs all applicable checkers on a history. */
    public static List<Verdict> verdicts(History history) {
        List<Operation> calls = history.calls();
        List<Verdict> verdicts = new ArrayList<>(
                switch (workload(history)) {
                    case REGISTER, WATCH -> Histories.registers(history, SEARCH);
                    case SET -> sets(calls);
                    case APPLICATION -> {
                        List<Verdict> all = new ArrayList<>(sets(calls));
                        all.add(NumberReuseChecker.check(calls));
                        all.add(LockRetentionChecker.check(calls));
                        yield all;
                    }
                    case APPEND -> List.of(new ListAppendChecker().check(calls));
                    case BANK -> List.of(new BankChecker(BankWorkload.TOTAL).check(calls));
                    case REGISTRY ->
                        List.of(new LeaseChecker(LATENESS).check(calls), new RegistryChecker().check(calls));
                    case LEASE ->
                        List.of(
                                new LeaseChecker(LATENESS).check(calls),
                                ExpiryBoundChecker.check(calls, Histories.timeline(history)));
                    case LOCK ->
                        List.of(
                                new FencingChecker().check(calls, Histories.timeline(history)),
                                new MutualExclusionChecker(1).check(calls));
                    case SEMAPHORE ->
                        List.of(
                                new FencingChecker().check(calls, Histories.timeline(history)),
                                new MutualExclusionChecker(PERMITS).check(calls));
                    case CURATOR ->
                        List.of(
                                new FencingChecker().check(calls, Histories.timeline(history, CuratorWorkload.JOURNAL)),
                                new MutualExclusionChecker(1).check(calls));
                    case ELECTION ->
                        List.of(new MutualExclusionChecker(1).check(calls), new ElectionChecker().check(calls));
                    case CONFIG -> List.of(new VersionsChecker().check(calls));
                    case ACCESS ->
                        List.of(new AuthorizationChecker(AccessWorkload.ALLOW, AccessWorkload.WRITE).check(calls));
                    case ONCE ->
                        List.of(new ExactlyOnceChecker().check(history.calls("once"), Histories.timeline(history)));
                });
        // Events that were watched before a restore do not describe the state after it.
        if (history.calls(Restores.CALL).isEmpty()) {
            verdicts.addAll(Histories.watchers(history));
            // A restored cluster begins with a single voter, so the size of a majority is unknown there.
            MajoritySyncChecker.check(calls).ifPresent(verdicts::add);
        }
        LivenessChecker.check(calls).ifPresent(verdicts::add);
        verdicts.add(members(history));
        return verdicts;
    }

    /** Checks the set workload, with one verdict for each incarnation of the cluster. */
    private static List<Verdict> sets(List<Operation> calls) {
        return Restores.of(calls).incarnations(calls, "read-set").stream()
                .map(incarnation -> new SetFullChecker().check(incarnation))
                .toList();
    }

    /** The result of the final comparison of the members' hashes. */
    private static Verdict members(History history) {
        List<Operation> compared = history.calls("compare-members");
        if (compared.isEmpty()) {
            return new Verdict("members", Verdict.Status.UNKNOWN, List.of("members were never compared"));
        }
        List<String> problems = compared.stream()
                .filter(call -> call.outcome() != OpType.OK)
                .map(call -> String.valueOf(call.fields().get("error")))
                .toList();
        return new Verdict("members", problems.isEmpty() ? Verdict.Status.VALID : Verdict.Status.INVALID, problems);
    }
}
