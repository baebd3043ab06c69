package dev.store.server.discovery.view;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.request.ActiveCheck;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The life of a critical instance. All times come from the records, so all members have the same.
 *
 * @param startMs when the instance was registered
 * @param noticedMs when it became critical
 * @param delayMs how long its failure can have gone unnoticed: a TTL, or the time for the probes of an active check
 * @param modifiedAtMs when its definition was written
 * @param uncovered whether its service is protected because of other instances
 * @param crashRecorded whether the leader has found that it belongs to a {@link CrashLoop}
 */
record Failure(
        long startMs, long noticedMs, long delayMs, long modifiedAtMs, boolean uncovered, boolean crashRecorded) {
    static final long TOGETHER_MS = 3_000;

    /** @param results the last result of each check, by name */
    static Failure of(InstanceState critical, Map<String, CheckResult> results, long modifiedAtMs, boolean uncovered) {
        long delayMs = 0;
        for (CheckState state : critical.getChecksList()) {
            if (state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                    && state.getSinceMs() == critical.getSinceMs()) {
                delayMs = Math.max(
                        delayMs, delayOf(critical.getInstance(), state.getName(), results.get(state.getName())));
            }
        }
        return new Failure(
                critical.getRegisteredAtMs(),
                critical.getSinceMs(),
                delayMs,
                modifiedAtMs,
                uncovered,
                results.values().stream().anyMatch(result -> result.value().getCrashed()));
    }

    private static long delayOf(Instance instance, String name, @Nullable CheckResult result) {
        for (Check check : instance.getChecksList()) {
            if (check.getName().equals(name)) {
                if (ActiveCheck.isActive(check)) {
                    return ActiveCheck.intervalMs(check) * Math.max(1, check.getFailures());
                }
                boolean expired = result == null || result.leaseId() == 0;
                return expired ? check.getReported().getTtlMs() : 0;
            }
        }
        return instance.getTtlMs();
    }

    /** The time from the registration to the last sign of life. It includes any delay of the expiry by the cluster. */
    long lifeMs() {
        return Math.max(0, noticedMs - delayMs - startMs);
    }

    /** Instances that register within this time have started together, even if none of them is heard from again. */
    long togetherMs() {
        return Math.min(delayMs, TOGETHER_MS);
    }

    /** Until when the instance counts as having been healthy. */
    long endMs() {
        return startMs + Math.max(lifeMs(), togetherMs());
    }
}
