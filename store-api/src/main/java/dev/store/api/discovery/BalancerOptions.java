package dev.store.api.discovery;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * The options of a client-side load balancer. The service's central {@link Policy} overrides the algorithm.
 *
 * @param balancing the algorithm to use if the policy sets none
 * @param zone zone of the caller; empty if unknown
 * @param region region of the caller; empty if unknown
 * @param version the service version to call; empty for the policy's default version, or any if there is none
 * @param random the source of randomness; tests pass a seeded one
 * @param nanoClock monotonic time in ns
 */
public record BalancerOptions(
        Balancing balancing,
        String zone,
        String region,
        String version,
        RandomGenerator random,
        LongSupplier nanoClock) {
    /** Weighted round robin, without zone preference. */
    public static final BalancerOptions DEFAULT = of(Balancing.WEIGHTED);

    public static BalancerOptions of(Balancing balancing) {
        return new BalancerOptions(
                balancing,
                "",
                "",
                "",
                RandomGeneratorFactory.of("L64X128MixRandom").create(),
                System::nanoTime);
    }

    /** Returns a copy for a caller in this zone and region. */
    public BalancerOptions inZone(String callerZone, String callerRegion) {
        return new BalancerOptions(balancing, callerZone, callerRegion, version, random, nanoClock);
    }

    /** Returns a copy that calls only this version of the service. */
    public BalancerOptions version(String wanted) {
        return new BalancerOptions(balancing, zone, region, wanted, random, nanoClock);
    }
}
