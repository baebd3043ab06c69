package dev.store.server.mesh.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Identity;
import dev.store.api.discovery.Registration;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the instance id of a subscription of the Java client that is given none. */
class DefaultInstanceIdTest extends OneNode {
    private static final String ENTRY = "g/n";

    private StoreClient store;
    private ConfigClient config;

    @BeforeEach
    void connect() {
        store = StoreClient.builder()
                .endpoints(node().clientEndpoint())
                .namespace("n-" + UUID.randomUUID())
                .timeout(Duration.ofSeconds(30))
                .build();
        config = store.config();
        config.publish(Draft.of(ENTRY, "stable")).join();
    }

    @AfterEach
    void disconnect() {
        store.close();
    }

    private void register(String service, String host, String id) {
        store.services()
                .register(
                        Registration.of(service, host, id).address("127.0.0.1").port("http", 80))
                .join();
    }

    private Set<String> running() {
        return config.receipts(ENTRY).join().subscribers().stream()
                .map(one -> one.upToDate() ? one.id() : "behind")
                .collect(Collectors.toSet());
    }

    @Test
    void aSubscriptionTakesTheNameOfTheFirstRegistration() {
        List<String> seen = new CopyOnWriteArrayList<>();
        ConfigPlan plan = config.follow().entry(ENTRY);
        try (var _ = plan.start(change -> seen.add(change.version().text()));
                var _ = plan.as(Identity.of("explicit")).open();
                var _ = plan.as(Identity.of("")).open()) {
            String process = "/pid-" + ProcessHandle.current().pid();
            TestCluster.await(
                    "the name of the process", () -> running().stream().anyMatch(id -> id.endsWith(process)));

            register("s", "host", "1");
            register("s", "host", "2");
            TestCluster.await("the registered name", () -> running().equals(Set.of("s/host/1", "explicit")));

            config.startGray(Draft.of(ENTRY, "canary"), GrayRule.instances("s/host/1"))
                    .join();
            config.awaitGrayReceipts(ENTRY, Duration.ofSeconds(30)).join();
            assertThat(seen).containsExactly("stable", "canary");
            assertThat(config.seenBy(ENTRY, Identity.ofApplication()).join().text())
                    .isEqualTo("canary");
        }
    }

    @Test
    void aCanaryRuleSelectsTheLongestRegisteredName() {
        String service = "s".repeat(Limits.DISCOVERY_NAME_CHARACTERS);
        String part = "x".repeat(Limits.INSTANCE_ID_CHARACTERS);
        String name = service + "/" + part + "/" + part;
        config.startGray(Draft.of(ENTRY, "canary"), GrayRule.instances(name)).join();
        try (var live = config.follow()
                .entry(ENTRY)
                .as(Identity.ofApplication().label("zone", "a"))
                .open()) {
            register(service, part, part);
            TestCluster.await("the registered name", () -> running().equals(Set.of(name)));
            assertThat(live.version(ENTRY).orElseThrow().text()).isEqualTo("canary");
        }
    }
}
