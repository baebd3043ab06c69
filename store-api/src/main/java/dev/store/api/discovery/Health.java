package dev.store.api.discovery;

import dev.store.api.v1.HealthStatus;

/** The health of an instance or a check, from best to worst. */
public enum Health {
    /** Healthy. */
    PASSING(HealthStatus.HEALTH_STATUS_PASSING),
    /** Degraded, but still serving. */
    WARNING(HealthStatus.HEALTH_STATUS_WARNING),
    /** Unhealthy, and not serving. */
    CRITICAL(HealthStatus.HEALTH_STATUS_CRITICAL);

    private final HealthStatus status;

    Health(HealthStatus status) {
        this.status = status;
    }

    HealthStatus status() {
        return status;
    }

    /** Converts a protobuf status. A status that this client version does not know counts as critical. */
    static Health of(HealthStatus status) {
        for (Health health : values()) {
            if (health.status == status) {
                return health;
            }
        }
        return CRITICAL;
    }
}
