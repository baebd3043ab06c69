package dev.store.server.discovery.view;

import dev.store.api.v1.ServicePolicy;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The panic threshold (Envoy), or self-preservation (Eureka), of a service. When nearly all instances fail, the cause
 * is probably elsewhere, such as the network, and calling possibly healthy instances is better than calling none.
 *
 * <p>With the default of 30 %, a service can lose two of three instances before the threshold takes effect, so callers
 * are not sent to dead instances in ordinary failures.
 */
public final class PanicThreshold {
    static final int DEFAULT_PERCENT = 30;
    static final long DEFAULT_HOLD_MS = 3_600_000;

    /** Protection stops only this many percentage points above the threshold, so that it does not flap. */
    private static final int HYSTERESIS_PERCENT = 10;

    /** Removal is not delayed for smaller services, where losing all instances is normal. */
    private static final int HELD_INSTANCES_MIN = 3;

    private PanicThreshold() {}

    /**
     * Whether a service is protected.
     *
     * @param before whether it was protected before
     * @param healthy the passing or warning instances that are not draining
     * @param all the instances that were healthy at the same time; see {@link MassFailure}
     */
    public static boolean protects(boolean before, int healthy, int all, int percent) {
        if (percent == 0 || all == 0 || healthy == all) {
            return false;
        }
        int needed = before ? Math.min(100, percent + HYSTERESIS_PERCENT) : percent;
        return 100L * healthy < (long) needed * all;
    }

    static int percent(ServicePolicy policy) {
        return policy.hasProtectPercent() ? policy.getProtectPercent() : DEFAULT_PERCENT;
    }

    /**
     * The additional delay before each critical instance of a service is removed. Only those that protection covers have one, and
     * the ones that they have just replaced. Without those records, the service would seem to have been much smaller.
     */
    public static ToLongFunction<LiveInstance> holdMs(ServiceSnapshot service) {
        if (!service.isProtected()
                || service.instances().stream()
                                .filter(live -> !live.neverHealthy())
                                .count()
                        < HELD_INSTANCES_MIN) {
            return live -> 0;
        }
        ServicePolicy policy = service.policy();
        long holdMs = policy.hasProtectHoldMs() ? policy.getProtectHoldMs() : DEFAULT_HOLD_MS;
        long dropMs = service.instances().stream()
                .filter(live -> !live.neverHealthy())
                .map(LiveInstance::failure)
                .filter(Objects::nonNull)
                .mapToLong(Failure::endMs)
                .min()
                .orElse(0);
        return live -> !live.neverHealthy() || servedJustBefore(live.failure(), dropMs) ? holdMs : 0;
    }

    private static boolean servedJustBefore(@Nullable Failure failure, long dropMs) {
        return failure != null
                && failure.lifeMs() >= failure.delayMs()
                && failure.endMs() < dropMs
                && failure.endMs() >= dropMs - MassFailure.SUSTAINED_MS;
    }
}
