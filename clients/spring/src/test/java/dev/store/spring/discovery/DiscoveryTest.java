package dev.store.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.spring.StoreProperties;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultRequestContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Tests that the load balancer frees the slot of an abandoned call, with a service that allows one call at a time. Also
 * tests that {@code spring.cloud.discovery.enabled=false} turns discovery off.
 */
@Timeout(120)
@StoreTest
class DiscoveryTest {
    private ApplicationContextRunner application;

    @BeforeEach
    void registerService(TestNamespace namespace) {
        StoreClient client = namespace.client();
        client.config()
                .publish(Draft.of("store.traffic/orders", "breaker: {maxRequests: 1}")
                        .as(ConfigFormat.YAML))
                .join();
        client.services()
                .register(Registration.of("orders", "n1", "i1")
                        .address("127.0.0.1")
                        .port("http", 8080)
                        .persistent())
                .join();
        StoreProperties properties = new Binder(new MapConfigurationPropertySource(Map.of("store.timeout", "60s")))
                .bindOrCreate("store", StoreProperties.class);
        application = new ApplicationContextRunner()
                .withBean(StoreClient.class, () -> client, bean -> bean.setDestroyMethodName(""))
                .withBean(StoreProperties.class, () -> properties)
                .withPropertyValues("store.discovery.register=false")
                .withConfiguration(
                        AutoConfigurations.of(DiscoveryAutoConfiguration.class, LoadBalancerAutoConfiguration.class));
    }

    @Test
    void aCancelledCallOfWebClientFreesItsPlace() {
        application.run(context -> {
            for (int i = 0; i < 3; i++) {
                CompletableFuture<Void> sent = new CompletableFuture<>();
                Disposable hanging = call(context, Mono.<ClientResponse>never().doOnSubscribe(s -> sent.complete(null)))
                        .subscribe();
                sent.join();
                assertThat(status(context)).isEqualTo(503);

                hanging.dispose();

                assertThat(status(context)).isEqualTo(200);
            }
        });
    }

    @Test
    void aCallWhoseOutcomeIsNeverReportedFreesItsSlotAfterTheTimeout() {
        application.withPropertyValues("store.discovery.call-timeout=50ms").run(context -> {
            Mono<Boolean> chosen = Mono.from(context.getBean(LoadBalancerClientFactory.class)
                            .getInstance("orders")
                            .choose(new DefaultRequest<>(new DefaultRequestContext("a request"))))
                    .map(Response::hasServer);
            assertThat(chosen.block()).isTrue();

            assertThat(chosen.filter(free -> free)
                            .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(10)))
                            .block(Duration.ofSeconds(30)))
                    .isTrue();
        });
    }

    @Test
    void theSwitchOfSpringCloudTurnsDiscoveryOff() {
        application
                .withPropertyValues("store.discovery.register=true", "spring.cloud.discovery.enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(AutoRegistration.class)
                        .doesNotHaveBean(BalancerCache.class));
    }

    private static int status(ApplicationContext context) {
        return call(context, Mono.just(ClientResponse.create(HttpStatus.OK).build()))
                .blockOptional()
                .orElseThrow();
    }

    private static Mono<Integer> call(ApplicationContext context, Mono<ClientResponse> response) {
        return WebClient.builder()
                .filter(new ReactorLoadBalancerExchangeFilterFunction(
                        context.getBean(LoadBalancerClientFactory.class), List.of()))
                .exchangeFunction(request -> response)
                .build()
                .get()
                .uri("http://orders/")
                .exchangeToMono(result -> Mono.just(result.statusCode().value()));
    }
}
