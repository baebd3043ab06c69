package dev.store.server.discovery.directory;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficSubset;
import dev.store.server.kernel.collections.LazyLists;
import java.util.List;
import java.util.stream.Stream;

/**
 * An immutable snapshot of a service at one revision, for protocol adapters. The protection threshold (Envoy's panic
 * threshold) is already applied to {@link #serving}.
 *
 * <p>The lists may decode an instance each time it is read. Holding them is cheap, but a member may lack the memory to hold the
 * elements of all services at once.
 *
 * @param revision the revision of its last change
 * @param policy its policy, or the default if none was set
 * @param protectPercent the percentage of healthy instances below which the service is protected
 * @param isProtected whether so many instances are unhealthy that all of them receive traffic
 * @param instances all instances, ordered by node and id
 * @param serving the instances of any version that receive traffic: those that are neither draining nor unhealthy,
 *     unless the service is protected
 * @param failover where its callers are sent; the default instance while they stay with the local instances
 * @param reserve the instances of its failover targets for calls that reach none of {@code serving}; empty unless the directory provides them
 */
public record ResolvedService(
        String name,
        long revision,
        ServicePolicy policy,
        int protectPercent,
        boolean isProtected,
        List<InstanceState> instances,
        List<InstanceState> serving,
        ServiceFailover failover,
        List<InstanceState> reserve) {

    /** A service that does not fail over. */
    public ResolvedService(
            String name,
            long revision,
            ServicePolicy policy,
            int protectPercent,
            boolean isProtected,
            List<InstanceState> instances,
            List<InstanceState> serving) {
        this(
                name,
                revision,
                policy,
                protectPercent,
                isProtected,
                instances,
                serving,
                ServiceFailover.getDefaultInstance(),
                List.of());
    }

    /** The same state under another revision, and with another reserve. */
    public ResolvedService at(long later, List<InstanceState> otherReserve) {
        return new ResolvedService(
                name, later, policy, protectPercent, isProtected, instances, serving, failover, otherReserve);
    }

    /** The service as if only its reserve were serving. */
    public ResolvedService onReserve() {
        return new ResolvedService(
                name, revision, policy, protectPercent, false, reserve, reserve, failover, List.of());
    }

    public boolean failsOver() {
        return !failover.getTarget().isEmpty();
    }

    /**
     * The instances for a client that requests no version: all serving instances, or those of the policy's default
     * version.
     */
    public List<InstanceState> servingDefaultVersion() {
        String version = policy.getDefaultVersion();
        return version.isEmpty()
                ? serving
                : LazyLists.filter(
                        serving, one -> one.getInstance().getVersion().equals(version));
    }

    /** The service without the instances that the policy's default version excludes. */
    public ResolvedService ofDefaultVersion() {
        String version = policy.getDefaultVersion();
        if (version.isEmpty()) {
            return this;
        }
        List<InstanceState> wanted = LazyLists.filter(
                instances, one -> one.getInstance().getVersion().equals(version));
        return new ResolvedService(
                name,
                revision,
                policy,
                protectPercent,
                isProtected,
                wanted,
                servingDefaultVersion(),
                failover,
                List.of());
    }

    /** The instances that get the calls to a subset of a traffic policy. */
    public List<InstanceState> serving(TrafficSubset subset) {
        return LazyLists.filter(serving, one -> Instances.isIn(subset, one.getInstance()));
    }

    /** The number of serving instances that are not critical. */
    public long healthy() {
        return serving.stream()
                .filter(one -> one.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL)
                .count();
    }

    /**
     * A number that rises with each change of any of a fixed set of services. Their highest revision would not: the services that one
     * revision changes become visible one after the other.
     */
    public static long version(Stream<ResolvedService> services) {
        return services.mapToLong(ResolvedService::revision).sum();
    }
}
