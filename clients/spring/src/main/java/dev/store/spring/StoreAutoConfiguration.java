package dev.store.spring;

import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import dev.store.api.locks.LockClient;
import dev.store.spring.config.ConfigRefresher;
import dev.store.spring.config.FollowedEntries;
import dev.store.spring.config.RefresherConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Auto-configures the Store client, the lock client, the health indicator and the configuration refresh. */
@AutoConfiguration(after = RefreshAutoConfiguration.class)
@ConditionalOnProperty(name = "store.enabled", matchIfMissing = true)
@EnableConfigurationProperties(StoreProperties.class)
@Import(RefresherConfiguration.class)
class StoreAutoConfiguration {
    /** Reuses the client that imported the configuration, if there is one. */
    @Bean
    @ConditionalOnMissingBean
    StoreClient storeClient(StoreProperties properties, ObjectProvider<FollowedEntries> entries) {
        FollowedEntries followed = entries.getIfAvailable();
        return followed == null ? properties.connect() : followed.client();
    }

    @Bean
    @ConditionalOnMissingBean
    LockClient storeLocks(StoreClient client) {
        return client.locks();
    }

    @Bean
    @ConditionalOnBean({FollowedEntries.class, ContextRefresher.class})
    @ConditionalOnProperty(name = "store.config.refresh", matchIfMissing = true)
    ConfigRefresher storeConfigRefresher(FollowedEntries entries, ContextRefresher refresher) {
        return new ConfigRefresher(entries, refresher);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class Health {
        @Bean
        @ConditionalOnMissingBean(name = "storeHealthIndicator")
        @ConditionalOnEnabledHealthIndicator("store")
        HealthIndicator storeHealthIndicator(StoreClient client, ObjectProvider<LiveResource> resources) {
            return new StoreHealthIndicator(client, resources);
        }
    }
}
