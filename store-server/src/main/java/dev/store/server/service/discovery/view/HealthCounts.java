package dev.store.server.service.discovery.view;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;

/** The numbers of a service's instances by health, which each change adjusts. Used only by the view thread. */
final class HealthCounts {
    private int instances;
    private int passing;
    private int warning;
    private int critical;
    private int draining;
    private int serving;
    private int healthy;
    private int probed;

    /** Counts an instance in with a {@code change} of 1, or out with -1. */
    void add(LiveInstance instance, int change) {
        instances += change;
        passing += instance.status() == HealthStatus.HEALTH_STATUS_PASSING ? change : 0;
        warning += instance.status() == HealthStatus.HEALTH_STATUS_WARNING ? change : 0;
        critical += instance.critical() ? change : 0;
        probed += instance.probed() == null ? 0 : change;
        if (instance.draining()) {
            draining += change;
        } else if (!instance.neverHealthy()) {
            // Instances that are still starting have not failed, so scaling out does not trigger protection.
            serving += change;
            healthy += instance.critical() ? 0 : change;
        }
    }

    boolean hasActiveChecks() {
        return probed > 0;
    }

    /** A summary with the counts, and with whether the service is now protected. */
    ServiceSummary.Builder summary(ServicePolicy policy, boolean wasProtected) {
        return ServiceSummary.newBuilder()
                .setInstances(instances)
                .setPassing(passing)
                .setWarning(warning)
                .setCritical(critical)
                .setDraining(draining)
                .setProtected(PanicThreshold.protects(wasProtected, healthy, serving, PanicThreshold.percent(policy)));
    }
}
