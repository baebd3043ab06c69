package dev.store.spring.discovery;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.core.env.Environment;

/** Keeps Spring Cloud's health indicator from listing all services at every health check, unless the application asks for that. */
final class HealthQueryDefault implements BeanPostProcessor {
    private static final String PROPERTY = "spring.cloud.discovery.client.health-indicator.use-services-query";

    private final Environment environment;

    HealthQueryDefault(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DiscoveryClientHealthIndicatorProperties properties
                && !environment.containsProperty(PROPERTY)) {
            properties.setUseServicesQuery(false);
        }
        return bean;
    }
}
