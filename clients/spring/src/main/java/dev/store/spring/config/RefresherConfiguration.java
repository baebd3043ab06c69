package dev.store.spring.config;

import dev.store.api.Internal;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Puts {@link AtomicRefresher} in the place of Spring Cloud's refresher, if the application imports from Store. */
@Internal
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(
        value = {EnvironmentLoader.class, ConfigDataContextRefresher.class},
        search = SearchStrategy.CURRENT)
public final class RefresherConfiguration {
    RefresherConfiguration() {}

    @Bean
    @Primary
    AtomicRefresher storeContextRefresher(
            ConfigurableApplicationContext context,
            RefreshScope scope,
            RefreshAutoConfiguration.RefreshProperties properties,
            FollowedEntries entries,
            EnvironmentLoader loader) {
        return new AtomicRefresher(context, scope, properties, entries, loader);
    }
}
