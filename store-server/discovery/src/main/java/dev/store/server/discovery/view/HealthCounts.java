package dev.store.server.discovery.view;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ServiceSummary;
import java.util.List;

/** The numbers of a service's instances by health, which each change adjusts. Used only by the view thread. */
final class HealthCounts {
    private int instances;
    private int passing;
    private int warning;
    private int critical;
    private int draining;
    private int failed;
    private int probed;

    /** Counts an instance in with a {@code change} of 1, or out with -1. */
    void add(LiveInstance instance, int change) {
        instances += change;
        passing += instance.status() == HealthStatus.HEALTH_STATUS_PASSING ? change : 0;
        warning += instance.status() == HealthStatus.HEALTH_STATUS_WARNING ? change : 0;
        critical += instance.critical() ? change : 0;
        probed += instance.probed() == null ? 0 : change;
        draining += instance.draining() ? change : 0;
        failed += instance.failure() == null ? 0 : change;
    }

    boolean hasActiveChecks() {
        return probed > 0;
    }

    boolean hasFailures() {
        return failed > 0;
    }

    /** A summary with the counts. */
    ServiceSummary.Builder summary() {
        return ServiceSummary.newBuilder()
                .setInstances(instances)
                .setPassing(passing)
                .setWarning(warning)
                .setCritical(critical)
                .setDraining(draining);
    }

    static ServiceSummary.Builder of(List<LiveInstance> instances) {
        HealthCounts counts = new HealthCounts();
        instances.forEach(live -> counts.add(live, 1));
        return counts.summary();
    }
}
