package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockClient;
import dev.store.spring.config.ConfigRefresher;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs an application with the starter on a cluster that loses a node. Subclasses provide the cluster. */
abstract class NodeLossScenario {
    /** Publishes a configuration entry. */
    abstract void publish(String entry, String content);

    /** Stops one of the three nodes. */
    abstract void loseNode();

    /** Returns when the application has stopped. */
    final void run(String endpoints, String namespace) throws Exception {
        publish("spring/application.yml", "limits: {max: 1, currency: EUR}");
        publish("spring/payments-prod.properties", "limits.max=100");
        try (ConfigurableApplicationContext context = start(endpoints, namespace)) {
            Payments payments = context.getBean(Payments.class);
            assertThat(payments.limits().getMax()).isEqualTo(100);
            assertThat(payments.limits().getCurrency()).isEqualTo("EUR");
            assertThat(context.getBean("storeHealthIndicator", HealthIndicator.class)
                            .health())
                    .matches(health -> health.getStatus().equals(Status.UP));
            Supplier<?> currentLimits = context.getBean("currentLimits", Supplier.class);
            assertThat(currentLimits.get()).isEqualTo(new Payments.FixedLimits(100));
            ListAppender<ILoggingEvent> log = new ListAppender<>();
            log.start();
            ((Logger) LoggerFactory.getLogger(ConfigRefresher.class)).addAppender(log);

            publish("spring/payments-prod.properties", "limits.max=200");
            assertThat(payments.nextMax()).isEqualTo(200);
            loseNode();
            publish("spring/payments-prod.properties", "limits.max=300");
            assertThat(payments.nextMax()).isEqualTo(300);
            assertThat(currentLimits.get()).isEqualTo(new Payments.FixedLimits(300));
            assertThat(context.getBean(Payments.FixedLimits.class).max()).isEqualTo(100);
            // The appender adds lines while it holds its own lock.
            synchronized (log) {
                assertThat(log.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .anyMatch(line -> line.contains("FixedLimits keeps its old values of [limits.max]"))
                        .noneMatch(line -> line.contains("$Limits"));
            }

            isFound(context);
            try (HeldLock lock =
                    context.getBean(LockClient.class).lock("nightly").join()) {
                assertThat(lock.token()).isPositive();
            }
        }
    }

    private static void isFound(ConfigurableApplicationContext context) throws Exception {
        ServiceInstance found = context.getBean("storeDiscoveryClient", DiscoveryClient.class)
                .getInstances("payments")
                .get(0);
        assertThat(found.getPort()).isEqualTo(context.getEnvironment().getProperty("local.server.port", Integer.class));
        assertThat(found.getMetadata()).containsEntry("zone", "b");
        assertThat(context.getBean("storeReactiveDiscoveryClient", ReactiveDiscoveryClient.class)
                        .getServices()
                        .collectList()
                        .block())
                .containsExactly("payments");
        LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
        assertThat(balancer.choose("payments")).isEqualTo(found);
        assertThat(balancer.choose("nobody")).isNull();
        assertThat(balancer.<Integer>execute("payments", ServiceInstance::getPort))
                .isEqualTo(found.getPort());
    }

    private static ConfigurableApplicationContext start(String endpoints, String namespace) {
        return new SpringApplicationBuilder(Payments.class)
                .profiles("prod")
                .run(
                        "--spring.application.name=payments",
                        "--spring.config.import=store:",
                        "--store.endpoints=" + endpoints,
                        "--store.namespace=" + namespace,
                        // Build machines may be busy.
                        "--store.config.patience=60s",
                        "--store.timeout=30s",
                        "--store.zone=b",
                        "--store.discovery.address=127.0.0.1",
                        "--server.port=0");
    }
}
