package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.regions.RegionNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where the callers of one service go. It depends only on replicated state, so all members move them in the revision that calls
 * for it. The empty name stands for the local instances.
 *
 * @param healthy the number of healthy local instances, counted up to the policy's minimum
 * @param enough whether they reach that minimum, and the service is not protected
 * @param serving whether any local instance gets calls, if only because the service is protected
 * @param targets the targets that have healthy instances, in order of preference
 */
record FailoverChoice(int healthy, boolean enough, boolean serving, boolean evacuated, List<Target> targets) {

    enum Trust {
        /** The copy is fresh, or the target is a standby. */
        GOOD,

        /** The copy is incomplete or stale, or its region is evacuated. */
        DOUBTFUL
    }

    record Target(String name, Trust trust) {}

    /**
     * Decides where the callers go. They leave the last choice at once if it no longer works. Otherwise they stay with it until the leader
     * stores a better one.
     *
     * @param before the previous result, whose choice the leader may not have stored yet
     * @param stored finds a local service or a copy by its stored name
     */
    static FailoverRoute route(
            ServiceSnapshot service,
            @Nullable FailoverRoute before,
            Function<String, @Nullable ServiceSnapshot> stored,
            Predicate<String> isTrusted,
            boolean evacuated) {
        ServiceSummary local = service.summary();
        ServiceFailover last = before != null && before.local().getFailover().equals(local.getFailover())
                ? before.current()
                : local.getFailover();
        FailoverChoice choice = of(service, last.getTarget(), stored, isTrusted, evacuated);
        ServiceFailover best = ServiceFailover.newBuilder()
                .setTarget(choice.best(last.getTarget()))
                .setEvacuation(choice.evacuated)
                .build();
        return new FailoverRoute(
                local,
                choice.isUsable(last.getTarget()) && last.getEvacuation() == choice.evacuated ? last : best,
                best);
    }

    private static FailoverChoice of(
            ServiceSnapshot service,
            String current,
            Function<String, @Nullable ServiceSnapshot> stored,
            Predicate<String> isTrusted,
            boolean evacuated) {
        String version = service.policy().getDefaultVersion();
        Predicate<LiveInstance> called =
                live -> version.isEmpty() || live.instance().getVersion().equals(version);
        int needed = Math.max(1, service.policy().getFailoverMinHealthy());
        int healthy = (int) service.instances().stream()
                .filter(live -> !live.critical() && !live.draining() && called.test(live))
                .limit(needed)
                .count();
        // The callers of a protected service also get its failed instances, so a healthy target is better.
        boolean enough = healthy >= needed && !service.isProtected();
        List<Target> targets = new ArrayList<>();
        if (!enough || evacuated || !current.isEmpty()) {
            for (String target : service.policy().getFailoverList()) {
                ServiceSnapshot state = stored.apply(FailoverSnapshot.storedName(service.name(), target));
                if (FailoverSnapshot.usable(service.name(), target, state).anyMatch(called)) {
                    targets.add(new Target(
                            target,
                            RegionNames.standby(target) != null || isTrusted.test(target)
                                    ? Trust.GOOD
                                    : Trust.DOUBTFUL));
                }
            }
        }
        boolean serving = healthy > 0 || (service.isProtected() && service.hasServing());
        FailoverChoice choice = new FailoverChoice(healthy, enough, serving, false, targets);
        return evacuated ? choice.evacuating(current) : choice;
    }

    /** The same choice in an evacuated region. A standby runs here too, so without another region nothing changes. */
    FailoverChoice evacuating(String current) {
        List<Target> regions = targets.stream()
                .filter(target -> RegionNames.standby(target.name) == null)
                .toList();
        FailoverChoice away = new FailoverChoice(healthy, enough, serving, true, regions);
        return away.isUsable(away.best(current)) ? away : this;
    }

    String best(String current) {
        if (enough && !evacuated) {
            return "";
        }
        Optional<Target> good =
                targets.stream().filter(target -> target.trust == Trust.GOOD).findFirst();
        if (good.isPresent()) {
            return good.get().name;
        }
        // The target's Store may be down while its instances work, and the protected local ones are known to have
        // failed.
        if (isUsable(current) || (healthy == 0 && has(current, trust -> true))) {
            return current;
        }
        // If this cluster reaches neither its instances nor the other region, the fault is probably its own.
        return serving || targets.isEmpty() ? "" : targets.get(0).name;
    }

    /** Whether callers can stay with a target until a better one has lasted. */
    private boolean isUsable(String current) {
        return has(current, trust -> trust == Trust.GOOD);
    }

    private boolean has(String name, Predicate<Trust> trust) {
        return targets.stream().anyMatch(target -> target.name.equals(name) && trust.test(target.trust));
    }
}
