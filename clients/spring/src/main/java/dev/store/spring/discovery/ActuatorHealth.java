package dev.store.spring.discovery;

import dev.store.api.Internal;
import dev.store.api.discovery.Health;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;

/** Reads the status of the actuator's health endpoint. */
@Internal
public final class ActuatorHealth {
    private static final Logger LOG = LoggerFactory.getLogger(ActuatorHealth.class);
    private static final String BEAN = "healthEndpoint";
    private static final ThreadLocal<Boolean> READING = ThreadLocal.withInitial(() -> false);

    /**
     * The result of the instance's check.
     *
     * @param output names the failing components. Every reader of the service sees it, so it has none of their details and no
     *     exception's message, which may quote a password or a URL with one.
     */
    record Result(Health status, String output) {
        static final Result NOT_READ = new Result(Health.CRITICAL, "the actuator's health has not been read yet");
    }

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
    Result read() {
        READING.set(true);
        try {
            HealthDescriptor health =
                    context.getBean(BEAN, HealthEndpoint.class).health();
            if (!isFailing(health)) {
                return new Result(Health.PASSING, "");
            }
            String components = failing("", health).collect(Collectors.joining(", "));
            return new Result(
                    Health.CRITICAL,
                    "the actuator's health is " + health.getStatus().getCode()
                            + (components.isEmpty() ? "" : ": " + components));
        } catch (RuntimeException e) {
            LOG.warn("cannot read the application's health", e);
            return new Result(
                    Health.CRITICAL,
                    "a health indicator has thrown " + e.getClass().getName() + "; see the application's log");
        } finally {
            READING.remove();
        }
    }

    private static boolean isFailing(HealthDescriptor health) {
        return health.getStatus().equals(Status.DOWN) || health.getStatus().equals(Status.OUT_OF_SERVICE);
    }

    /** The innermost failing components, each with its path as in the endpoint's URL. */
    private static Stream<String> failing(String path, HealthDescriptor health) {
        if (health instanceof CompositeHealthDescriptor composite && composite.getComponents() != null) {
            return composite.getComponents().entrySet().stream()
                    .filter(component -> isFailing(component.getValue()))
                    .flatMap(component ->
                            failing((path.isEmpty() ? "" : path + "/") + component.getKey(), component.getValue()));
        }
        return path.isEmpty()
                ? Stream.empty()
                : Stream.of(path + " is " + health.getStatus().getCode());
    }
}
