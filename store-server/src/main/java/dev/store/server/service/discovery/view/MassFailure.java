package dev.store.server.service.discovery.view;

import dev.store.api.v1.ServicePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells a mass failure from turnover. A service is protected if too few instances are left of those that were recently healthy at
 * the same time. The result depends only on the records, so it is the same on all members, and after a restart. ADR 0010 has the
 * reasons.
 */
final class MassFailure {
    private static final long RECENT_MS = 3_600_000;

    /** An instance that started this soon after another one is not its replacement. */
    private static final long SAME_DEPLOYMENT_MS = 3_000;

    private final List<LiveInstance> healthy;
    private final CrashLoop loop;
    private final int unexpired;
    private final int percent;

    private MassFailure(List<LiveInstance> instances, int percent, long nowMs) {
        this.healthy = instances.stream()
                .filter(live -> !live.critical() && !live.draining())
                .toList();
        this.loop = new CrashLoop(instances);
        this.unexpired = loop.unexpired(healthy, nowMs);
        this.percent = percent;
    }

    /**
     * Selects the failed instances that protection covers; null if the service is not protected.
     *
     * @param nowMs the time of the service's last write
     */
    static @Nullable Predicate<LiveInstance> find(List<LiveInstance> instances, ServicePolicy policy, long nowMs) {
        MassFailure service = new MassFailure(instances, PanicThreshold.percent(policy), nowMs);
        // While no instance is healthy, callers have nothing better than the last ones, however long ago those failed.
        long oldestMs = service.healthy.isEmpty() ? 0 : nowMs - Math.max(RECENT_MS, policy.getProtectHoldMs());
        List<Failure> failures = new ArrayList<>();
        for (LiveInstance live : instances) {
            Failure failure = live.failure();
            if (failure != null
                    && failure.noticedMs() >= oldestMs
                    && !live.draining()
                    && !service.loop.includes(live)) {
                failures.add(failure);
            }
        }
        // Each peak is lower than the one before, so there are few rounds.
        while (!failures.isEmpty()) {
            Peak peak = Peak.of(failures);
            List<Failure> later = failures.stream().filter(peak::precedes).toList();
            List<Failure> group = failures.stream()
                    .filter(one -> peak.overlaps(one) && !peak.precedes(one))
                    .toList();
            if (service.isOutage(peak, group, later)) {
                return live -> !service.loop.includes(live) && peak.overlaps(Objects.requireNonNull(live.failure()));
            }
            failures = later;
        }
        return null;
    }

    /**
     * Whether the service has been below its threshold ever since these instances failed.
     *
     * @param later the instances that failed later
     */
    private boolean isOutage(Peak peak, List<Failure> failed, List<Failure> later) {
        long youngestMs = failed.stream().mapToLong(Failure::startMs).max().orElseThrow();
        long noticedMs = failed.stream().mapToLong(Failure::noticedMs).max().orElseThrow();
        // A deployment starts the new instances before it stops the old ones. That does not make the service larger.
        long replacementsFromMs = Math.max(
                youngestMs + SAME_DEPLOYMENT_MS, peak.atMs() - Math.min(RECENT_MS, (peak.atMs() - youngestMs) / 2));
        long originalMs = Math.min(peak.atMs(), replacementsFromMs);
        int size = failed.size()
                + healthy(live -> live.registeredAtMs() <= originalMs)
                + (int) later.stream()
                        .filter(one -> one.startMs() <= originalMs)
                        .count();
        Peak next = Peak.of(later);
        int fewest = healthy(live -> live.sinceMs() <= noticedMs);
        int most = Math.max(
                healthy.size() - unexpired, next.instances() + healthy(live -> live.registeredAtMs() <= next.atMs()));
        return PanicThreshold.protects(PanicThreshold.protects(false, fewest, size, percent), most, size, percent);
    }

    private int healthy(Predicate<LiveInstance> wanted) {
        return (int) Math.min(
                healthy.size() - unexpired, healthy.stream().filter(wanted).count());
    }
}
