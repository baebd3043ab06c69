package dev.store.server.discovery.view;

import dev.store.api.v1.ServicePolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells a mass failure from turnover. A service is protected if its healthy instances have dropped far below the number that it
 * had <em>sustained</em>, and have not recovered. That number is a mean over time, so an instance counts only as long as it ran.
 * The result depends only on the records, so it is the same on all members, and after a restart. ADR 0010 has the reasons.
 */
final class MassFailure {
    private static final long RECENT_MS = 3_600_000;

    /** The length of the mean. Dead instances usually keep their records for as long. */
    static final long SUSTAINED_MS = 60_000;

    /** Failures that are further apart than this have different causes. */
    private static final long SPREAD_MS = 300_000;

    /** Instances that fail within this time, or within the time that it takes to notice a failure, are not survivors of it. */
    private static final long SUDDEN_MS = 15_000;

    /** In the order of their end. */
    private final List<Failure> failures;

    private final int healthy;
    private final int percent;

    /** Counts a healthy instance from its registration. */
    private final Timeline registered;

    /** Counts a healthy instance only from its last change of status, because it may have failed and recovered. */
    private final Timeline confirmed;

    /** Counts only the instances that are healthy now. */
    private final Timeline survivors;

    private MassFailure(List<Failure> failures, List<LiveInstance> healthy, int percent) {
        this.failures = failures;
        this.healthy = healthy.size();
        this.percent = percent;
        this.registered = new Timeline(failures, healthy.stream().mapToLong(LiveInstance::registeredAtMs));
        this.confirmed = new Timeline(failures, healthy.stream().mapToLong(LiveInstance::sinceMs));
        this.survivors = new Timeline(List.of(), healthy.stream().mapToLong(LiveInstance::registeredAtMs));
    }

    /**
     * Selects the failed instances that protection covers; null if the service is not protected.
     *
     * @param nowMs the time of the service's last write
     */
    static @Nullable Predicate<LiveInstance> find(List<LiveInstance> instances, ServicePolicy policy, long nowMs) {
        CrashLoop loop = new CrashLoop(instances);
        List<LiveInstance> healthy = loop.withoutUnexpired(
                instances.stream()
                        .filter(live -> !live.critical() && !live.draining())
                        .toList(),
                nowMs);
        // While no instance is healthy, callers have nothing better than the last ones, however long ago those failed.
        long oldestMs = healthy.isEmpty() ? 0 : nowMs - Math.max(RECENT_MS, policy.getProtectHoldMs());
        List<Failure> failures = new ArrayList<>();
        for (LiveInstance live : instances) {
            Failure failure = live.failure();
            if (failure != null && failure.noticedMs() >= oldestMs && !live.draining() && !loop.includes(live)) {
                failures.add(failure);
            }
        }
        int percent = PanicThreshold.percent(policy);
        if (!PanicThreshold.protects(true, healthy.size(), healthy.size() + failures.size(), percent)) {
            return null;
        }
        failures.sort(Comparator.comparingLong(Failure::endMs));
        Predicate<Failure> covered = new MassFailure(failures, healthy, percent).covered();
        return covered == null
                ? null
                : live -> !loop.includes(live) && covered.test(Objects.requireNonNull(live.failure()));
    }

    /** The instances of the drop, and those that failed just before it, as far as they were not replaced. */
    private @Nullable Predicate<Failure> covered() {
        int[] sizes = sizes();
        int first = firstOfDrop(sizes);
        if (first < 0) {
            return null;
        }
        long dropMs = failures.get(first).endMs();
        long lastMs = lastAboveThreshold(first, sizes[first]);
        // A deployment can fall into the drop. Each instance that has started meanwhile takes the place of the earliest
        // failure.
        int replaced = registered.startedBy(lastMs) - registered.startedBy(dropMs);
        int missing = Math.max(0, sizes[first] - registered.at(dropMs)) - replaced;
        for (; missing > 0 && first > 0 && failures.get(first - 1).endMs() >= dropMs - SPREAD_MS; missing--) {
            first--;
        }
        for (; missing < 0 && failures.get(first).endMs() < lastMs; missing++) {
            first++;
        }
        long fromMs = failures.get(first).endMs();
        return failure -> failure.startMs() <= lastMs && failure.endMs() >= fromMs;
    }

    /** The last moment of a drop at which enough instances were still healthy. */
    private long lastAboveThreshold(int first, int size) {
        int last = failures.size() - 1;
        while (last > first
                && PanicThreshold.protects(true, confirmed.at(failures.get(last).endMs()), size, percent)) {
            last--;
        }
        return failures.get(last).endMs();
    }

    /** The earliest failure soon after which the service was below its threshold, and has been ever since; -1 if there is none. */
    private int firstOfDrop(int[] sizes) {
        int found = -1;
        int most = healthy;
        int later = failures.size() - 1;
        for (int i = failures.size() - 1; i >= 0; i--) {
            Failure failure = failures.get(i);
            long afterMs = failure.endMs() + Math.max(SUDDEN_MS, failure.delayMs());
            // The number of healthy instances peaks just before a failure.
            for (; failures.get(later).endMs() > afterMs; later--) {
                most = Math.max(most, confirmed.at(failures.get(later).endMs()));
            }
            int size = sizes[i];
            // Those that were healthy when the last of these failures was noticed are left.
            int left = confirmed.startedBy(failures.get(later).noticedMs()) - confirmed.endedBy(afterMs);
            if (PanicThreshold.protects(PanicThreshold.protects(false, left, size, percent), most, size, percent)) {
                found = i;
            }
        }
        return found;
    }

    /** The size of the service at each failure: the most that it has recently sustained. */
    private int[] sizes() {
        int[] sizes = new int[failures.size()];
        int peak = 0;
        for (int i = 0; i < sizes.length; i++) {
            Failure failure = failures.get(i);
            sizes[i] = Math.max(1, Math.min(sustained(failure.endMs()), withoutReplacements(failure)));
            if (sizes[i] >= sizes[peak] || failure.endMs() - failures.get(peak).endMs() > SPREAD_MS) {
                peak = i;
            }
            sizes[i] = sizes[peak];
        }
        return sizes;
    }

    /** The mean of a young service begins once its first instances have started. */
    private int sustained(long ms) {
        return registered.mean(Math.max(ms - SUSTAINED_MS, registered.firstMs() + Failure.TOGETHER_MS), ms);
    }

    /** A deployment starts the new instances before it stops the old ones. That does not make the service larger. */
    private int withoutReplacements(Failure failure) {
        long endMs = failure.endMs();
        long fromMs =
                Math.max(failure.startMs() + Failure.TOGETHER_MS, endMs - Math.min(RECENT_MS, failure.lifeMs() / 2));
        return registered.at(endMs) - Math.max(0, survivors.at(endMs) - survivors.at(fromMs));
    }
}
