package dev.store.server.eureka;

import dev.store.api.v1.HealthStatus;
import org.jspecify.annotations.Nullable;

/** The status of an instance in Eureka. */
enum EurekaStatus {
    UP,
    DOWN,
    STARTING,
    OUT_OF_SERVICE,
    UNKNOWN;

    /** The status in a registration. Eureka reads any other word as {@link #UNKNOWN}. */
    static EurekaStatus of(String text) {
        EurekaStatus status = named(text);
        return status == null ? UNKNOWN : status;
    }

    /** The status in the query parameter {@code value}, which must be exact. */
    static EurekaStatus ofParameter(String text) {
        EurekaStatus status = named(text);
        if (status == null) {
            throw EurekaException.badRequest("value: \"" + LenientFields.sanitize(text)
                    + "\" (expected: UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN)");
        }
        return status;
    }

    private static @Nullable EurekaStatus named(String text) {
        for (EurekaStatus status : values()) {
            if (status.name().equals(text)) {
                return status;
            }
        }
        return null;
    }

    /** Whether an instance with this status is able to serve. */
    boolean isHealthy() {
        return this == UP || this == OUT_OF_SERVICE;
    }

    HealthStatus health() {
        return isHealthy() ? HealthStatus.HEALTH_STATUS_PASSING : HealthStatus.HEALTH_STATUS_CRITICAL;
    }
}
