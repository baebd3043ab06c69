package dev.store.spring.discovery;

import dev.store.api.client.StoreClient;
import dev.store.spring.StoreProperties;
import java.nio.file.Path;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Auto-configures service discovery, load balancing and the application's own registration. */
@AutoConfiguration(
        afterName = "dev.store.spring.StoreAutoConfiguration",
        beforeName = {
            "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration"
        })
@ConditionalOnBean(StoreClient.class)
@ConditionalOnProperty(
        name = {"store.enabled", "store.discovery.enabled", "spring.cloud.discovery.enabled"},
        matchIfMissing = true)
@EnableConfigurationProperties(DiscoveryProperties.class)
class DiscoveryAutoConfiguration {
    @Bean
    BalancerCache storeFollowedServices(StoreClient client, StoreProperties properties, Environment environment) {
        String cache =
                Binder.get(environment).bind("store.config.cache", String.class).orElseGet(() -> "");
        return new BalancerCache(client, properties, cache.isEmpty() ? null : Path.of(cache, "services"));
    }

    @Bean
    static HealthQueryDefault storeHealthQueryDefault(Environment environment) {
        return new HealthQueryDefault(environment);
    }

    @Bean
    HeartbeatPublisher storeHeartbeatPublisher(BalancerCache services, ApplicationEventPublisher events) {
        return new HeartbeatPublisher(services, events);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
    StoreDiscoveryClient storeDiscoveryClient(BalancerCache services) {
        return new StoreDiscoveryClient(services);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    StoreReactiveDiscoveryClient storeReactiveDiscoveryClient(BalancerCache services) {
        return new StoreReactiveDiscoveryClient(services);
    }

    @Bean
    @ConditionalOnMissingBean
    StoreServiceRegistry storeServiceRegistry(StoreClient client) {
        return new StoreServiceRegistry(client);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "store.discovery.load-balancer", matchIfMissing = true)
    @LoadBalancerClients(defaultConfiguration = BalancerConfiguration.class)
    static class Balancing {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(
            name = {"store.discovery.register", "spring.cloud.service-registry.auto-registration.enabled"},
            matchIfMissing = true)
    static class Registering {
        @Bean
        @ConditionalOnMissingBean
        OwnRegistration storeRegistration(
                DiscoveryProperties settings, StoreProperties store, InetUtils host, Environment environment) {
            String service = RegisteredName.service(Binder.get(environment), settings);
            return new OwnRegistration(settings, store, service, host.findFirstNonLoopbackHostInfo(), environment);
        }

        @Bean
        AutoRegistration storeAutoRegistration(
                StoreServiceRegistry registry,
                OwnRegistration own,
                DiscoveryProperties settings,
                ApplicationContext context) {
            // Listeners run in the order of their creation, and the health endpoint must see a new readiness first.
            var _ = context.getBeanProvider(ApplicationAvailability.class).getIfUnique();
            return new AutoRegistration(registry, own, settings.ttl(), context);
        }
    }
}
