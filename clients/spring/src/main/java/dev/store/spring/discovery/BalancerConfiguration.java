package dev.store.spring.discovery;

import java.time.Duration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** The load balancer configuration that Spring Cloud instantiates for each service. */
class BalancerConfiguration {
    private static final Duration DEFAULT_CALL_TIMEOUT = Duration.ofMinutes(1);

    @Bean
    @ConditionalOnMissingBean(ReactorServiceInstanceLoadBalancer.class)
    StoreLoadBalancer storeLoadBalancer(BalancerCache services, Environment environment) {
        return new StoreLoadBalancer(
                services,
                environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME),
                services.timeout(),
                Binder.get(environment)
                        .bind("store.discovery.call-timeout", Duration.class)
                        .orElse(DEFAULT_CALL_TIMEOUT));
    }
}
