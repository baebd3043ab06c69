package dev.store.server.discovery.failover;

import dev.store.api.Limits;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceRequests;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates the failover fields of a service's policy. */
public record FailoverPolicies(FailoverTargets targets) {

    private static final long MAX_RETURN_MS = Duration.ofDays(1).toMillis();

    /** Throws for an invalid policy, and otherwise returns warnings about it. */
    public List<String> check(String namespace, String service, ServicePolicy policy) {
        InstanceRequests.between("policy.failover", policy.getFailoverCount(), 0, RegionLimits.FAILOVER_TARGETS);
        InstanceRequests.between(
                "policy.failover_min_healthy", policy.getFailoverMinHealthy(), 0, Limits.SERVICE_INSTANCES);
        InstanceRequests.between("policy.failover_return_ms", policy.getFailoverReturnMs(), 0, MAX_RETURN_MS);
        InstanceRequests.between("policy.standby_for", policy.getStandbyForCount(), 0, RegionLimits.STANDBY_USERS);
        policy.getStandbyForList().forEach(name -> InstanceRequests.name("policy.standby_for", name));
        Set<String> seen = new HashSet<>();
        for (String target : policy.getFailoverList()) {
            String standby = RegionNames.standby(target);
            boolean itself = standby == null
                    ? RegionNames.region("policy.failover", target)
                            .equals(targets.regions().own())
                    : InstanceRequests.name("policy.failover", standby).equals(service);
            if (itself || !seen.add(target)) {
                throw InstanceRequests.invalid(
                        "policy.failover",
                        InstanceRequests.quote(target),
                        "other regions and services, each at most once");
            }
        }
        if (policy.getFailoverCount() == 0 && policy.getStandbyForCount() == 0) {
            return List.of();
        }
        return targets.problems(namespace, service, policy);
    }
}
