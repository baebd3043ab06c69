package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that callers leave their region only while its instances have failed, and that they do leave and return.
 *
 * <p>A {@code resolve} has a service as its key, a caller as its argument, and addresses as its result. An {@code
 * outage} lasts from before the failure of a service's local instances until its callers have had time to return. Its
 * fields {@code from} and {@code until} are the revisions at those times. The checker compares them with the {@code
 * revision} of a resolved state, because a caller may receive that state late.
 */
public final class RegionFailoverChecker {
    /** The prefix of the addresses in the callers' region. */
    public static final String LOCAL = "10.1.0.";

    private static final String NAME = "region failover";

    private RegionFailoverChecker() {}

    /** Checks a history. It is inconclusive without an outage. */
    public static Verdict check(List<Operation> calls) {
        List<Operation> resolves = succeeded(calls, "resolve");
        List<Operation> outages = succeeded(calls, "outage");
        List<String> problems = new ArrayList<>();
        for (Operation resolve : resolves) {
            if (!isLocal(resolve) && outages.stream().noneMatch(outage -> explains(outage, resolve))) {
                String what = isRemote(resolve) ? "left a healthy region" : "got no address";
                problems.add("a caller of " + resolve.key() + " " + what + ": " + resolve);
            }
        }
        Map<String, List<Operation>> callers = resolves.stream()
                .collect(Collectors.groupingBy(
                        resolve -> resolve.argument() + " of " + resolve.key(), TreeMap::new, Collectors.toList()));
        callers.forEach((caller, ofCaller) -> outages.stream()
                .filter(outage -> outage.key().equals(ofCaller.get(0).key()))
                .forEach(outage -> checkOutage(outage, caller, ofCaller, problems)));
        if (problems.isEmpty() && (outages.isEmpty() || resolves.isEmpty())) {
            return new Verdict(NAME, Verdict.Status.UNKNOWN, List.of("outages or callers are missing"));
        }
        long remote = resolves.stream().filter(RegionFailoverChecker::isRemote).count();
        String coverage = resolves.size() + " results, " + remote + " of them remote; " + outages.size() + " outages";
        return new Verdict(NAME, Verdict.of(NAME, problems).status(), problems, coverage);
    }

    private static void checkOutage(Operation outage, String caller, List<Operation> resolves, List<String> problems) {
        List<Operation> during = resolves.stream()
                .filter(call -> call.endIndex() > outage.begin().index() && call.endIndex() < outage.endIndex())
                .toList();
        if (during.stream().noneMatch(RegionFailoverChecker::isRemote)) {
            problems.add(caller + " did not fail over during " + outage);
        } else if (!isLocal(during.get(during.size() - 1))) {
            problems.add(caller + " did not return after " + outage);
        }
    }

    private static boolean explains(Operation outage, Operation resolve) {
        long revision = resolve.number("revision");
        return outage.key().equals(resolve.key())
                && revision > outage.number("from")
                && revision <= outage.number("until");
    }

    private static boolean isRemote(Operation resolve) {
        return isRemote(HistoryValues.list(resolve.result()));
    }

    /** Whether one of these addresses is in another region. */
    public static boolean isRemote(List<?> addresses) {
        return addresses.stream().anyMatch(address -> !String.valueOf(address).startsWith(LOCAL));
    }

    private static boolean isLocal(Operation resolve) {
        return isLocal(HistoryValues.list(resolve.result()));
    }

    /** Whether there are addresses, and all are in the callers' region. */
    public static boolean isLocal(List<?> addresses) {
        return !addresses.isEmpty() && !isRemote(addresses);
    }

    private static List<Operation> succeeded(List<Operation> calls, String f) {
        return calls.stream()
                .filter(call -> call.f().equals(f) && call.outcome() == OpType.OK)
                .toList();
    }
}
