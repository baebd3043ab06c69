package dev.store.spring.config;

import java.lang.reflect.Method;
import java.time.Duration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;

/**
 * Checks the routes of Spring Cloud Gateway, if the application has it. In a refresh, the gateway only logs an invalid route
 * and keeps its old ones, so the error would otherwise take effect at the next start.
 */
final class GatewayRoutes {
    /** The gateway's bean that builds routes from their definitions, without a cache. */
    private static final String LOCATOR = "routeDefinitionRouteLocator";

    /** Definitions may come from a slow source, which is no reason to reject a version. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private GatewayRoutes() {}

    /** Builds all routes, and throws if one is invalid. */
    static void verify(BeanFactory beans) {
        if (!beans.containsBean(LOCATOR)) {
            return;
        }
        Object locator = beans.getBean(LOCATOR);
        Method getRoutes = ReflectionUtils.findMethod(locator.getClass(), "getRoutes");
        if (getRoutes != null) {
            ReflectionUtils.makeAccessible(getRoutes);
            if (ReflectionUtils.invokeMethod(getRoutes, locator) instanceof Flux<?> routes) {
                routes.take(MAX_WAIT).blockLast();
            }
        }
    }

    static boolean areValid(BeanFactory beans) {
        try {
            verify(beans);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }
}
