package dev.store.spring.discovery;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Replaces Spring Cloud's clients for {@code @LoadBalanced} with those that make several {@link Attempts}. */
@AutoConfiguration(
        after = {DiscoveryAutoConfiguration.class, LoadBalancerAutoConfiguration.class},
        beforeName = {
            "org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration",
            "org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration",
            "org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration"
        })
@ConditionalOnBean({DiscoveryAutoConfiguration.Balancing.class, LoadBalancerClientFactory.class})
class RetryAutoConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.client.RestClient")
    static class Blocking {
        @Bean
        @ConditionalOnMissingBean
        LoadBalancerClient storeLoadBalancerClient(LoadBalancerClientFactory balancers) {
            return new RetryingLoadBalancerClient(balancers);
        }
    }

    /** An application that has turned on Spring Cloud's own retries keeps those. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
    @ConditionalOnProperty(
            name = "spring.cloud.loadbalancer.retry.enabled",
            havingValue = "false",
            matchIfMissing = true)
    static class Reactive {
        @Bean
        @ConditionalOnMissingBean
        ReactorLoadBalancerExchangeFilterFunction storeLoadBalancerExchangeFilter(
                LoadBalancerClientFactory balancers,
                ObjectProvider<LoadBalancerClientRequestTransformer> transformers) {
            return new RetryingExchangeFilter(
                    balancers, transformers.orderedStream().toList());
        }
    }
}
