package dev.store.server.core.records;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import java.util.List;

/**
 * A service as it was at some revision, for whoever tells others of it. Its protection is decided already: see {@link #serving}.
 *
 * @param revision of its last change
 * @param policy the default one if none was set
 * @param protectPercent share of well instances below which it is protected
 * @param isProtected whether so many instances are ill that all are called
 * @param instances all, in the order of node and id
 * @param serving those that get calls, whatever their version: neither draining nor ill, unless the service is protected
 */
public record KnownService(
        String name,
        long revision,
        ServicePolicy policy,
        int protectPercent,
        boolean isProtected,
        List<InstanceState> instances,
        List<InstanceState> serving) {
    public KnownService {
        instances = List.copyOf(instances);
        serving = List.copyOf(serving);
    }

    /** Those that get calls of who asks for no version: all, unless the policy names one. */
    public List<InstanceState> servingAnyone() {
        String version = policy.getDefaultVersion();
        return version.isEmpty()
                ? serving
                : serving.stream()
                        .filter(one -> one.getInstance().getVersion().equals(version))
                        .toList();
    }

    /** How many get calls and are well. */
    public long healthy() {
        return serving.stream()
                .filter(one -> one.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL)
                .count();
    }
}
