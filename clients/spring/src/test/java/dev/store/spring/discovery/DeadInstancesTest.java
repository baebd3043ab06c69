package dev.store.spring.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.spring.StoreProperties;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerBeanPostProcessorAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Tests the {@code @LoadBalanced} clients while instances refuse connections or requests. */
@Timeout(120)
@StoreTest
class DeadInstancesTest {
    private final AtomicInteger requests = new AtomicInteger();
    private final Socket dead = new Socket();
    private HttpServer alive;
    private StoreClient client;

    static class Clients {
        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder().clientConnector(new JdkClientHttpConnector());
        }
    }

    @BeforeEach
    void start(TestNamespace namespace) throws IOException {
        client = namespace.client();
        dead.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        alive = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        alive.createContext("/", exchange -> {
            requests.incrementAndGet();
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (!body.equals("reset")) {
                exchange.sendResponseHeaders(Integer.parseInt(body), -1);
            }
            exchange.close();
        });
        alive.start();
    }

    @AfterEach
    void stop() throws IOException {
        alive.stop(0);
        dead.close();
    }

    private void register(String service, String id, int port) {
        client.services()
                .register(Registration.of(service, "n", id)
                        .address("127.0.0.1")
                        .port("http", port)
                        .persistent())
                .join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedPostGoesToTheReserveAndOneThatHasArrivedIsNotRepeated(boolean reactive) {
        register("orders", "a", dead.getLocalPort());
        register("orders", "b", dead.getLocalPort());
        register("spare", "c", alive.getAddress().getPort());
        client.services()
                .setPolicy("spare", Policy.DEFAULT.standbyFor("orders"))
                .join();
        client.services()
                .setPolicy("orders", Policy.DEFAULT.failover("service:spare"))
                .join();
        run(context -> {
            assertThat(post(context, reactive, "204")).isEqualTo(204);
            assertThat(post(context, reactive, "503")).isEqualTo(503);
            assertThatThrownBy(() -> post(context, reactive, "reset")).hasRootCauseInstanceOf(IOException.class);
            assertThat(requests).hasValue(3);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePolicysRetriesApplyAndEachCallFreesItsPlace(boolean reactive) {
        register("orders", "a", alive.getAddress().getPort());
        client.config()
                .publish(Draft.of("store.traffic/orders", "{retry: {attempts: 3}, breaker: {maxRequests: 1}}")
                        .as(ConfigFormat.YAML))
                .join();
        run(context -> {
            assertThat(post(context, reactive, "503")).isEqualTo(503);
            assertThat(requests).hasValue(3);
            assertThatThrownBy(() -> post(context, reactive, "reset")).hasRootCauseInstanceOf(IOException.class);
            assertThat(post(context, reactive, "204")).isEqualTo(204);
            assertThat(requests).hasValue(5);
        });
    }

    private void run(ContextConsumer<ApplicationContext> test) {
        StoreProperties properties = new Binder(new MapConfigurationPropertySource(Map.of("store.timeout", "60s")))
                .bindOrCreate("store", StoreProperties.class);
        new ApplicationContextRunner()
                .withBean(StoreClient.class, () -> client, bean -> bean.setDestroyMethodName(""))
                .withBean(StoreProperties.class, () -> properties)
                .withPropertyValues("store.discovery.register=false")
                .withUserConfiguration(Clients.class)
                .withConfiguration(AutoConfigurations.of(
                        DiscoveryAutoConfiguration.class,
                        RetryAutoConfiguration.class,
                        LoadBalancerAutoConfiguration.class,
                        BlockingLoadBalancerClientAutoConfiguration.class,
                        org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration.class,
                        ReactorLoadBalancerClientAutoConfiguration.class,
                        LoadBalancerBeanPostProcessorAutoConfiguration.class))
                .run(test);
    }

    private static int post(ApplicationContext context, boolean reactive, String body) {
        return reactive
                ? context.getBean(WebClient.Builder.class)
                        .build()
                        .post()
                        .uri("http://orders/")
                        .bodyValue(body)
                        .exchangeToMono(
                                response -> Mono.just(response.statusCode().value()))
                        .blockOptional()
                        .orElseThrow()
                : context.getBean(RestClient.Builder.class)
                        .build()
                        .post()
                        .uri("http://orders/")
                        .body(body)
                        .exchangeForRequiredValue(
                                (_, response) -> response.getStatusCode().value());
    }
}
