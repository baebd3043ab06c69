package dev.store.api.discovery;

import com.google.protobuf.TextFormat;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServicePolicy;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a whole service: the panic threshold ("protection"), load balancing and outlier ejection. The cluster
 * stores them and pushes them to all watchers and balancers; see {@code ServicePolicy} in discovery.proto for each
 * field and its default. Immutable; each method returns a new one.
 *
 * <pre>{@code
 * store.services().setPolicy("payments", Policy.DEFAULT.balancing(Balancing.PEAK_EWMA).protectPercent(50)).join();
 * }</pre>
 */
public final class Policy {
    /** The policy with all defaults. */
    public static final Policy DEFAULT = new Policy(ServicePolicy.getDefaultInstance());

    private final ServicePolicy policy;

    private Policy(ServicePolicy policy) {
        this.policy = policy;
    }

    ServicePolicy proto() {
        return policy;
    }

    private static dev.store.api.v1.Balancing proto(Balancing balancing) {
        return dev.store.api.v1.Balancing.valueOf("BALANCING_" + balancing.name());
    }

    private static Policy of(ServicePolicy.Builder changed) {
        return new Policy(changed.build());
    }

    private Policy outliers(OutlierPolicy.Builder changed) {
        return of(policy.toBuilder().setOutliers(changed));
    }

    /**
     * Sets the protection threshold (Envoy's panic threshold), 0 to 100; 0 disables it. Below this percentage of
     * healthy instances, all instances are returned and removals are delayed.
     */
    public Policy protectPercent(int percent) {
        return of(policy.toBuilder().setProtectPercent(percent));
    }

    /** Sets the maximum time by which protection delays a removal, at most 30 days. */
    public Policy protectHold(Duration hold) {
        return of(policy.toBuilder().setProtectHoldMs(hold.toMillis()));
    }

    /** Sets the load-balancing algorithm, which overrides the balancers' own options. */
    public Policy balancing(Balancing balancing) {
        return of(policy.toBuilder().setBalancing(proto(balancing)));
    }

    /** Sets whether callers prefer their own zone and region. They do by default. */
    public Policy zonePreference(boolean preferred) {
        return of(policy.toBuilder().setNoZonePreference(!preferred));
    }

    /** Sets the minimum number of healthy instances in the caller's zone for that zone to be preferred, 1 to 1,000. */
    public Policy zoneMinHealthy(int least) {
        return of(policy.toBuilder().setZoneMinHealthy(least));
    }

    /** Sets the version for callers that specify none. */
    public Policy defaultVersion(String version) {
        return of(policy.toBuilder().setDefaultVersion(version));
    }

    /**
     * Sets where callers go when too few local instances are healthy, in order of preference.
     *
     * @param targets regions from which the service is imported, or {@code service:NAME} for a standby service
     */
    public Policy failover(String... targets) {
        return of(policy.toBuilder().clearFailover().addAllFailover(List.of(targets)));
    }

    /** Sets the number of healthy instances below which the service fails over. The default is 1. */
    public Policy failoverMinHealthy(int instances) {
        return of(policy.toBuilder().setFailoverMinHealthy(instances));
    }

    /** Sets how long the local instances must be healthy again before callers return. The default is 30 s. */
    public Policy failoverReturn(Duration delay) {
        return of(policy.toBuilder().setFailoverReturnMs(delay.toMillis()));
    }

    /** Lets these services use this one as their standby. */
    public Policy standbyFor(String... services) {
        return of(policy.toBuilder().clearStandbyFor().addAllStandbyFor(List.of(services)));
    }

    /** Sets the number of consecutive failures after which a caller ejects an instance, 1 to 1,000; -1 means never. */
    public Policy ejectAfter(int consecutiveFailures) {
        return outliers(policy.getOutliers().toBuilder().setConsecutiveFailures(consecutiveFailures));
    }

    /** Sets the percentage of failed calls at which a caller ejects an instance, 1 to 100; -1 means never. */
    public Policy ejectErrorPercent(int percent) {
        return outliers(policy.getOutliers().toBuilder().setErrorPercent(percent));
    }

    /** Sets the duration of an instance's first ejection, 100 ms to 1 h. */
    public Policy ejection(Duration time) {
        return outliers(policy.getOutliers().toBuilder().setEjectionMs(time.toMillis()));
    }

    /** Sets the maximum percentage of instances that are ejected at once, 1 to 100. */
    public Policy maxEjectedPercent(int percent) {
        return outliers(policy.getOutliers().toBuilder().setMaxEjectedPercent(percent));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Policy that && policy.equals(that.policy);
    }

    @Override
    public int hashCode() {
        return policy.hashCode();
    }

    @Override
    public String toString() {
        return "Policy[" + TextFormat.printer().emittingSingleLine(true).printToString(policy) + "]";
    }
}
