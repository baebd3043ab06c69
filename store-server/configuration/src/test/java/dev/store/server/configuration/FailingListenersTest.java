package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.configuration.Receipts;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceWatch;
import dev.store.server.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration listeners of the Java client that throw exceptions or errors. */
class FailingListenersTest extends OneConfigNode {
    private StoreClient store;

    @BeforeEach
    void connect() {
        store = StoreClient.builder()
                .endpoints(node.clientEndpoint())
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    @AfterEach
    void disconnect() {
        store.close();
    }

    private void publish(String text, ConfigFormat format) {
        store.config().publish(Draft.of(entry("p"), text).as(format)).join();
    }

    @Test
    void aFailingListenerDoesNotAffectTheOthers() throws Exception {
        publish("v: 1", ConfigFormat.YAML);
        List<String> received = new CopyOnWriteArrayList<>();
        try (LiveConfig live =
                store.config().follow().entry(entry("p")).as(Identity.of("i")).open()) {
            assertThat(live.await(Duration.ofSeconds(20))).isTrue();
            live.onKey(entry("p"), "v", (before, now) -> {
                throw new AssertionError("this part of the program has a bug");
            });
            live.onKey(entry("p"), "v", (before, now) -> received.add(before + ">" + now));

            publish("v: 2", ConfigFormat.YAML);

            TestCluster.await("the second listener", () -> received.equals(List.of("1>2")));
            TestCluster.await("the reported failure", () -> failure().contains("this part of the program has a bug"));
        }
    }

    private String failure() {
        return store.config().receipts(entry("p")).join().subscribers().stream()
                .map(Receipts.Subscriber::failure)
                .reduce("", String::concat);
    }

    @Test
    void anUnparsableVersionIsSkipped() throws Exception {
        publish("v: 1", ConfigFormat.YAML);
        List<String> received = new CopyOnWriteArrayList<>();
        try (LiveConfig live = store.config().follow().entry(entry("p")).open()) {
            assertThat(live.await(Duration.ofSeconds(20))).isTrue();
            live.onKey(entry("p"), "v", (before, now) -> received.add(before + ">" + now));

            publish("by mistake", ConfigFormat.TEXT);
            publish("v: 3", ConfigFormat.YAML);

            TestCluster.await("the third version", () -> received.equals(List.of("1>3")));
        }
    }

    @Test
    void anErrorDoesNotCloseASubscription() {
        publish("1", ConfigFormat.TEXT);
        List<String> received = new CopyOnWriteArrayList<>();
        try (ConfigSubscriber _ = store.config().follow().entry(entry("p")).start(new ConfigListener() {
            @Override
            public void onChange(ConfigChange change) {
                received.add(change.version().text());
                throw new AssertionError("can\u00e2\u0080\u0099t");
            }

            @Override
            public void onInStep() {
                throw new AssertionError("nor that");
            }
        })) {
            TestCluster.await("the first version", () -> received.equals(List.of("1")));
            publish("2", ConfigFormat.TEXT);
            publish("3", ConfigFormat.TEXT);

            TestCluster.await("all versions", () -> received.equals(List.of("1", "2", "3")));
        }
    }

    @Test
    void aVersionIsKeptInTheLocalFilesAlsoIfAListenerLeavesItsThreadInterrupted(@TempDir Path directory)
            throws Exception {
        publish("1", ConfigFormat.TEXT);
        List<RuntimeException> failures = new CopyOnWriteArrayList<>();
        try (ConfigSubscriber following = store.config()
                .follow()
                .entry(entry("p"))
                .cachedIn(directory)
                .start(new ConfigListener() {
                    @Override
                    public void onChange(ConfigChange change) {
                        Thread.currentThread().interrupt();
                    }

                    @Override
                    public void onCacheFailure(RuntimeException cause) {
                        failures.add(cause);
                    }
                })) {
            following.begun().get(20, TimeUnit.SECONDS);
        }
        assertThat(failures).isEmpty();
        assertThat(directory.resolve("default").resolve(group).resolve("p.config"))
                .isRegularFile();
    }

    @Test
    void aListenerMayWaitForCallsOfTheSameClient() {
        ExecutorService single = Executors.newSingleThreadExecutor();
        List<Long> seen = new CopyOnWriteArrayList<>();
        try (StoreClient client = StoreClient.builder()
                        .endpoints(node.clientEndpoint())
                        .timeout(Duration.ofMinutes(5))
                        .callbackExecutor(single)
                        .build();
                ConfigSubscriber _ = client.config()
                        .follow()
                        .entry(entry("p"))
                        .start(change -> seen.add(client.kv().get("k").join().revision()))) {
            publish("1", ConfigFormat.TEXT);

            TestCluster.await("the response", () -> !seen.isEmpty());
        } finally {
            single.shutdownNow();
        }
    }

    @Test
    void anErrorDoesNotCloseAServiceWatch() {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        try (ServiceWatch _ = store.services().watch("failing", update -> {
            sizes.add(update.state().instances().size());
            throw new AssertionError("a bug");
        })) {
            for (int i = 1; i <= 2; i++) {
                int size = i;
                store.services()
                        .register(Registration.of("failing", "n", "i" + i)
                                .address("127.0.0.1")
                                .port("http", 80 + i)
                                .persistent())
                        .join();
                TestCluster.await(size + " instances", () -> sizes.contains(size));
            }
        }
    }
}
