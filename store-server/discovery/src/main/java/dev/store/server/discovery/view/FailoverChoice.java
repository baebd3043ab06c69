package dev.store.server.discovery.view;

import dev.store.server.discovery.regions.RegionNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses among the targets for the calls to one service or subset. The empty name stands for the local instances.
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
        Optional<String> good = firstGoodExcept("");
        if (good.isPresent()) {
            return good.get();
        }
        // The target's Store may be down while its instances work, and the protected local ones are known to have
        // failed.
        if (isUsable(current) || (healthy == 0 && has(current, trust -> true))) {
            return current;
        }
        // If this cluster reaches neither its instances nor the other region, the fault is probably its own.
        return serving || targets.isEmpty() ? "" : targets.get(0).name;
    }

    Optional<String> firstGoodExcept(String other) {
        return targets.stream()
                .filter(target -> target.trust == Trust.GOOD && !target.name.equals(other))
                .map(Target::name)
                .findFirst();
    }

    /** Whether callers can stay with a target until a better one has lasted. */
    boolean isUsable(String current) {
        return has(current, trust -> trust == Trust.GOOD);
    }

    private boolean has(String name, Predicate<Trust> trust) {
        return targets.stream().anyMatch(target -> target.name.equals(name) && trust.test(target.trust));
    }
}
