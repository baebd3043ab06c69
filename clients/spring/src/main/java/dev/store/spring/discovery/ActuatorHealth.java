package dev.store.spring.discovery;

import dev.store.api.Internal;
import dev.store.api.discovery.Health;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;

/** Reads the status of the actuator's health endpoint. */
@Internal
public final class ActuatorHealth {
    private static final Logger LOG = LoggerFactory.getLogger(ActuatorHealth.class);
    private static final String BEAN = "healthEndpoint";
    private static final ThreadLocal<Boolean> READING = ThreadLocal.withInitial(() -> false);

    private final ApplicationContext context;

    private ActuatorHealth(ApplicationContext context) {
        this.context = context;
    }

    /** Returns null if the application has no health endpoint, or has turned the check off. */
    static @Nullable ActuatorHealth find(ApplicationContext context) {
        boolean enabled = Binder.get(context.getEnvironment())
                .bind("store.discovery.health-check", Boolean.class)
                .orElseGet(() -> true);
        Class<?> type = enabled && context.containsBean(BEAN) ? context.getType(BEAN) : null;
        return type != null && type.getName().startsWith("org.springframework.boot.")
                ? new ActuatorHealth(context)
                : null;
    }

    /** Whether this thread runs the indicators only for their status, so that details are not worth a network call. */
    public static boolean wantsOnlyStatus() {
        return READING.get();
    }

    /** Runs the health indicators. The statuses for which the endpoint returns 503 are critical. */
    Health read() {
        READING.set(true);
        try {
            Status status = context.getBean(BEAN, HealthEndpoint.class).health().getStatus();
            return status.equals(Status.DOWN) || status.equals(Status.OUT_OF_SERVICE)
                    ? Health.CRITICAL
                    : Health.PASSING;
        } catch (RuntimeException e) {
            LOG.warn("cannot read the application's health", e);
            return Health.CRITICAL;
        } finally {
            READING.remove();
        }
    }
}
