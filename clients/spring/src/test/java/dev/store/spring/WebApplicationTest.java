package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServicesClient;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.util.Assert;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Tests web applications with the actuator that call each other, through restarts and an outage of Store. */
@Timeout(300)
@StoreTest(dedicated = true)
@Tag("slow")
class WebApplicationTest {
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();
    private TestNamespace namespace;

    @TempDir
    Path directory;

    /** A service that responds with its name, and fails until its runner has finished. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Orders implements ApplicationRunner {
        private final StoreClient client;
        private final String name;
        private volatile boolean warm;

        Orders(StoreClient client, @Value("${store.discovery.instance}") String name) {
            this.client = client;
            this.name = name;
        }

        @Bean
        @LoadBalanced
        static RestClient.Builder balanced() {
            return RestClient.builder().requestFactory(new JdkClientHttpRequestFactory());
        }

        @GetMapping("/**")
        String name() {
            Assert.state(warm, "not ready");
            return name;
        }

        @Override
        public void run(ApplicationArguments arguments) {
            if (!arguments.containsOption("outage")) {
                assertThat(client.services()
                                .resolve(ServiceQuery.of("orders").linearizable())
                                .join()
                                .instances())
                        .noneMatch(instance -> instance.id().equals(name));
            }
            warm = true;
        }
    }

    @BeforeEach
    void connect(TestNamespace namespace) {
        this.namespace = namespace;
    }

    @AfterEach
    void stopApplications() {
        started.parallelStream().forEach(ConfigurableApplicationContext::close);
    }

    /** One test, because starting the applications is the main cost. */
    @Test
    void callsReachOnlyReadyInstancesThroughRestartsAndAnOutage(EmbeddedStore store) throws Exception {
        publish("spring/web.yml", "greeting: hello");
        Path disk = Files.createDirectory(directory.resolve("disk"));
        String cache = "--store.config.cache=" + directory.resolve("cache");
        ConfigurableApplicationContext caller = start("web", "caller", cache);
        ConfigurableApplicationContext replacement = restartUnderLoad(caller, disk);
        followsReadinessAndHealth(caller, replacement, disk);
        announcesANewService(caller);
        publishRoutes(caller);
        Poll.until(() -> assertThat(health(caller))
                .contains("\"connected\":true", "\"stale\":false")
                .doesNotContain("not initialized"));

        store.nodes().get(0).stop();
        assertThat(health(caller)).contains("\"connected\":false");
        ConfigurableApplicationContext restarted =
                start("web", "restarted", cache, "--outage", "--store.timeout=300ms", "--store.config.patience=2s");
        assertThat(health(restarted)).contains("\"connected\":false", "\"stale\":true");
        assertThat(restarted.getEnvironment().getProperty("greeting")).isEqualTo("hello");
        assertThat(restarted.getBean(DiscoveryClient.class).getServices()).containsExactly("late", "orders", "web");
        assertThat(ports(restarted, "orders")).containsExactlyInAnyOrder(port(replacement), port(caller));
        assertThat(ports(restarted, "nobody")).isEmpty();
        assertRoutes(restarted);

        store.nodes().get(0).start();
        Poll.until(() -> assertThat(ports(restarted, "web")).contains(port(restarted)));
    }

    private ConfigurableApplicationContext restartUnderLoad(ConfigurableApplicationContext caller, Path disk) {
        ConfigurableApplicationContext old = start("orders", "old", "--store.discovery.shutdown-delay=1s");
        Poll.until(() -> assertThat(ports(caller, "orders")).containsExactly(port(old)));
        RestClient client = client(caller);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Set<String>> load = CompletableFuture.supplyAsync(
                () -> {
                    Set<String> responders = new HashSet<>();
                    while (!done.get()) {
                        responders.add(call(client, "/", "no"));
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                    }
                    return responders;
                },
                task -> new Thread(task, "load").start());
        ConfigurableApplicationContext replacement;
        try {
            replacement = start(
                    "orders",
                    "new",
                    "--store.discovery.version=1",
                    "--store.discovery.ttl=3s",
                    "--management.health.diskspace.path=" + disk);
            old.close();
        } finally {
            done.set(true);
        }
        assertThat(load.join()).containsExactlyInAnyOrder("old", "new");
        return replacement;
    }

    private void followsReadinessAndHealth(
            ConfigurableApplicationContext caller, ConfigurableApplicationContext orders, Path disk)
            throws IOException {
        // A second instance, so that the service is not protected when the first is unhealthy.
        register("orders", port(caller));
        Runnable in = () -> assertThat(ports(caller, "orders")).contains(port(orders));
        Runnable out = () -> assertThat(ports(caller, "orders")).containsExactly(port(caller));
        AvailabilityChangeEvent.publish(orders, ReadinessState.REFUSING_TRAFFIC);
        Poll.until(out);
        AvailabilityChangeEvent.publish(orders, ReadinessState.ACCEPTING_TRAFFIC);
        Poll.until(in);
        setStatus(orders, "DOWN");
        Poll.until(out);
        setStatus(orders, "UP");
        Poll.until(in);

        ServicesClient operator = namespace.client().services();
        operator.drain("orders", "host", "new", true).join();
        setStatus(orders, "DOWN");
        setStatus(orders, "UP");
        assertThat(operator.resolve(ServiceQuery.of("orders").linearizable())
                        .join()
                        .instances())
                .hasSize(1);
        Poll.until(out);
        operator.drain("orders", "host", "new", false).join();
        Poll.until(in);

        Files.delete(disk);
        Poll.until(out);
        // The details of this indicator have the path.
        Poll.until(() -> assertThat(operator.resolve(ServiceQuery.of("orders").every()).join().instances().stream()
                        .flatMap(instance -> instance.checks().stream())
                        .filter(check -> check.name().equals("health")))
                .extracting(check -> check.output())
                .containsExactly("the actuator's health is DOWN: diskSpace is DOWN"));
        Files.createDirectory(disk);
        Poll.until(in);
    }

    /** Does what Spring Cloud Gateway does to build its routes. */
    private void announcesANewService(ConfigurableApplicationContext caller) {
        Set<String> routes = ConcurrentHashMap.newKeySet();
        caller.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent) {
                caller.getBean(DiscoveryClient.class).getServices().stream()
                        .filter(service -> !ports(caller, service).isEmpty())
                        .forEach(routes::add);
            }
        });
        assertThat(ports(caller, "nobody")).isEmpty();
        register("late", port(caller));
        Poll.until(() -> assertThat(routes).contains("late"));
    }

    private void publishRoutes(ConfigurableApplicationContext caller) {
        publish("store.traffic/orders", """
                subsets: {stable: {version: 1}, canary: {version: 2}}
                routes:
                  - {match: {headers: {x-canary: yes}}, target: {subset: canary}}
                  - {match: {path: /beta, methods: [GET], query: {user: a}}, target: {subset: canary}}
                  - {target: {subset: stable}}
                """);
        Poll.until(() -> assertRoutes(caller));
    }

    private static void assertRoutes(ConfigurableApplicationContext caller) {
        RestClient client = client(caller);
        for (int i = 0; i < 3; i++) {
            assertThat(call(client, "/", "yes")).isEqualTo("caller");
            assertThat(call(client, "/beta?user=a", "no")).isEqualTo("caller");
            assertThat(call(client, "/beta?user=b", "no")).isEqualTo("new");
        }
    }

    private static RestClient client(ConfigurableApplicationContext caller) {
        return caller.getBean("balanced", RestClient.Builder.class).build();
    }

    private static String call(RestClient client, String path, String canary) {
        return String.valueOf(client.get()
                .uri("http://orders" + path)
                .header("x-canary", canary)
                .retrieve()
                .body(String.class));
    }

    /** Fails unless the status is 200. */
    private static String health(ConfigurableApplicationContext application) {
        return String.valueOf(
                actuator(application).get().uri("/health").retrieve().body(String.class));
    }

    private static void setStatus(ConfigurableApplicationContext application, String status) {
        actuator(application)
                .post()
                .uri("/serviceregistry")
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("status", status))
                .retrieve()
                .toBodilessEntity();
    }

    private static RestClient actuator(ConfigurableApplicationContext application) {
        return RestClient.create("http://127.0.0.1:" + port(application) + "/actuator");
    }

    private static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    private static List<Integer> ports(ConfigurableApplicationContext caller, String service) {
        return caller.getBean(DiscoveryClient.class).getInstances(service).stream()
                .map(ServiceInstance::getUri)
                .map(URI::getPort)
                .toList();
    }

    private void register(String service, int port) {
        namespace
                .client()
                .services()
                .register(Registration.of(service, "n1", "i1")
                        .address("127.0.0.1")
                        .port("http", port)
                        .version("2")
                        .persistent())
                .join();
    }

    private void publish(String entry, String content) {
        namespace
                .client()
                .config()
                .publish(Draft.of(entry, content).as(ConfigFormat.YAML))
                .join();
    }

    private ConfigurableApplicationContext start(String service, String instance, String... arguments) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Orders.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.config.name=none",
                        "spring.config.import=store:",
                        "spring.application.name=" + service,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.endpoints.web.exposure.include=health,serviceregistry",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.health.probes.enabled=true",
                        "store.endpoints=" + namespace.endpoints(),
                        "store.namespace=" + namespace.name(),
                        "store.config.patience=60s",
                        "store.timeout=30s",
                        "store.discovery.node=host",
                        "store.discovery.instance=" + instance,
                        "store.discovery.shutdown-delay=0")
                .run(arguments);
        started.add(context);
        return context;
    }
}
