package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Receipts;
import dev.store.api.discovery.ServiceQuery;
import dev.store.harness.Ports;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Tests that an application has the same name in the registry and in the rollout status. */
@Timeout(300)
@StoreTest
@Tag("slow")
class InstanceIdTest {
    private static final String ENTRY = "spring/till.yml";

    private TestNamespace namespace;
    private ConfigClient config;

    /** An application with a value that only a start applies. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Till {
        @Value("${mode}")
        String mode = "";
    }

    @BeforeEach
    void connect(TestNamespace namespace) {
        this.namespace = namespace;
        this.config = namespace.client().config();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartedCanaryInstanceStartsWithTheCanaryVersion(boolean portInEntry) {
        String port = "server.port: " + Ports.free();
        String shared = portInEntry ? port + "\n" : "";
        String[] arguments = portInEntry ? new String[0] : new String[] {"--" + port.replace(": ", "=")};
        config.publish(yaml(shared + "mode: stable")).join();
        String name;
        try (var _ = start(arguments)) {
            name = registered().getFirst();
            awaitRunning(List.of(name));
            config.startGray(yaml(shared + "mode: canary"), GrayRule.instances(name))
                    .join();
        }
        try (ConfigurableApplicationContext restarted = start(arguments)) {
            assertThat(restarted.getBean(Till.class).mode).isEqualTo("canary");
            awaitRunning(List.of(name));
        }
    }

    @Test
    void applicationsWithRandomPortsTakeTheirNamesWhenTheyRegister() {
        config.publish(yaml("mode: stable")).join();
        try (var _ = start("--server.port=0");
                var _ = start("--server.port=0")) {
            assertThat(registered()).hasSize(2).doesNotHaveDuplicates();
            awaitRunning(registered());
        }
    }

    @Test
    void anApplicationThatDoesNotRegisterIsNamedForItsProcess() {
        config.publish(yaml("mode: stable")).join();
        try (var _ = start("--spring.main.web-application-type=none")) {
            assertThat(config.receipts(ENTRY).join().subscribers())
                    .singleElement()
                    .extracting(Receipts.Subscriber::id)
                    .asString()
                    .matches("till/.+/pid-" + ProcessHandle.current().pid());
        }
    }

    private static Draft yaml(String content) {
        return Draft.of(ENTRY, content).as(ConfigFormat.YAML);
    }

    private List<String> registered() {
        return namespace.client().services().resolve(ServiceQuery.of("till").linearizable()).join().instances().stream()
                .map(instance -> "till/" + instance.node() + "/" + instance.id())
                .toList();
    }

    private void awaitRunning(List<String> names) {
        Poll.until(() -> assertThat(config.receipts(ENTRY).join().subscribers())
                .allMatch(Receipts.Subscriber::upToDate)
                .map(Receipts.Subscriber::id)
                .containsExactlyInAnyOrderElementsOf(names));
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(Till.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.config.name=none",
                        "spring.config.import=store:",
                        "spring.application.name=till",
                        "server.address=127.0.0.1",
                        "store.endpoints=" + namespace.endpoints(),
                        "store.namespace=" + namespace.name(),
                        "store.config.patience=60s",
                        "store.timeout=30s",
                        "store.discovery.shutdown-delay=0")
                .run(arguments);
    }
}
