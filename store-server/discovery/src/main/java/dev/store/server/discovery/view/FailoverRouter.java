package dev.store.server.discovery.view;

import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SubsetFailover;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.RoutedSubset;
import dev.store.server.discovery.regions.RegionNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the calls to a service go: those to the service as a whole, and those to each subset that a traffic policy routes to. It
 * depends only on replicated state, so all members move the callers in the revision that calls for it.
 *
 * @param stored finds a local service or a copy by its stored name
 * @param isTrusted whether the copy from a region is fresh, and that region takes callers
 */
record FailoverRouter(
        Function<String, @Nullable ServiceSnapshot> stored, Predicate<String> isTrusted, boolean evacuated) {

    /**
     * The calls that fail over together.
     *
     * @param name that of a subset; empty for the service as a whole
     * @param needed the healthy local instances that keep the calls here; 0 for a subset that gets no calls
     */
    private record Calls(String name, Predicate<LiveInstance> goTo, int needed) {}

    /**
     * Callers leave the last choice at once if it no longer works. Otherwise they stay with it until the leader stores a better one. A
     * subset that has lost its calls also keeps its target until then, because callers get the new traffic policy a moment later.
     *
     * @param before the previous result, whose choice the leader may not have stored yet
     */
    FailoverRoute route(ServiceSnapshot service, List<RoutedSubset> subsets, @Nullable FailoverRoute before) {
        ServiceSummary local = service.summary();
        Map<String, SubsetFailover> lastMoves = FailoverMoves.of(
                before != null && before.local().getFailover().equals(local.getFailover())
                        ? before.current()
                        : local.getFailover());
        List<SubsetFailover> current = new ArrayList<>();
        List<SubsetFailover> best = new ArrayList<>();
        List<SubsetFailover> reserve = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        List<String> unserved = new ArrayList<>();
        boolean staysHere = false;
        for (Calls calls : calls(service.policy(), subsets)) {
            SubsetFailover last = lastMoves.getOrDefault(calls.name, SubsetFailover.getDefaultInstance());
            FailoverChoice choice = choose(service, calls, last.getTarget());
            SubsetFailover better = FailoverMoves.move(calls.name, choice.best(last.getTarget()), choice.evacuated());
            SubsetFailover now =
                    choice.isUsable(last.getTarget()) && last.getEvacuation() == choice.evacuated() ? last : better;
            best.add(better);
            current.add(now);
            if (!now.getTarget().isEmpty()) {
                reasons.add(reason(calls, choice, now.getTarget()));
            } else if (!calls.name.isEmpty() && !choice.enough() && !choice.serving()) {
                unserved.add(calls.name);
            }
            if (calls.needed > 0) {
                choice.firstGoodExcept(now.getTarget())
                        .ifPresent(target -> reserve.add(FailoverMoves.move(calls.name, target, false)));
            }
            staysHere |= choice.serving() && !now.getEvacuation();
        }
        return new FailoverRoute(
                local,
                subsets,
                FailoverMoves.toFailover(current),
                FailoverMoves.toFailover(best),
                FailoverMoves.toFailover(reserve),
                String.join("; ", reasons),
                unserved,
                staysHere);
    }

    /** A subset needs its share of the policy's minimum, so that a canary with one instance stays here. */
    private static List<Calls> calls(ServicePolicy policy, List<RoutedSubset> subsets) {
        int needed = Math.max(1, policy.getFailoverMinHealthy());
        List<Calls> calls = new ArrayList<>(List.of(new Calls("", live -> hasDefaultVersion(policy, live), needed)));
        for (RoutedSubset subset : subsets) {
            calls.add(new Calls(
                    subset.name(),
                    live -> Instances.isIn(subset.selector(), live.instance()),
                    subset.called() ? Math.max(1, needed * subset.percent() / TrafficShares.WHOLE) : 0));
        }
        return calls;
    }

    static boolean hasDefaultVersion(ServicePolicy policy, LiveInstance live) {
        return policy.getDefaultVersion().isEmpty()
                || live.instance().getVersion().equals(policy.getDefaultVersion());
    }

    private FailoverChoice choose(ServiceSnapshot service, Calls calls, String current) {
        int healthy = (int) service.instances().stream()
                .filter(live -> !live.critical() && !live.draining() && calls.goTo.test(live))
                .limit(calls.needed)
                .count();
        boolean called = calls.needed > 0;
        // The callers of a protected service also get its failed instances, so a healthy target is better.
        boolean enough = !called || (healthy >= calls.needed && !service.isProtected());
        List<FailoverChoice.Target> targets = new ArrayList<>();
        if (called || !current.isEmpty()) {
            for (String target : service.policy().getFailoverList()) {
                ServiceSnapshot state = stored.apply(TargetInstances.storedName(service.name(), target));
                if (TargetInstances.usable(service.name(), target, state).anyMatch(calls.goTo)) {
                    boolean good = RegionNames.standby(target) != null || isTrusted.test(target);
                    targets.add(new FailoverChoice.Target(
                            target, good ? FailoverChoice.Trust.GOOD : FailoverChoice.Trust.DOUBTFUL));
                }
            }
        }
        boolean serving = healthy > 0
                || (called
                        && service.isProtected()
                        && service.instances().stream()
                                .anyMatch(live -> service.isServing(live) && calls.goTo.test(live)));
        FailoverChoice choice = new FailoverChoice(healthy, enough, serving, false, targets);
        return evacuated && called ? choice.evacuating(current) : choice;
    }

    private static String reason(Calls calls, FailoverChoice choice, String target) {
        String cause;
        if (choice.evacuated()) {
            cause = "this region is evacuated";
        } else if (choice.enough()) {
            cause = "the delay before their return has not passed";
        } else if (choice.healthy() == 0) {
            cause = "no local instance is healthy";
        } else if (choice.healthy() < calls.needed) {
            cause = "too few local instances are healthy (" + choice.healthy() + " of " + calls.needed + ")";
        } else {
            cause = "too many local instances have failed at once";
        }
        return (calls.name.isEmpty() ? "calls" : "calls to subset " + calls.name) + " go to " + target + " because "
                + cause;
    }
}
