package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.StoreException;
import dev.store.api.files.MasterKeyFile;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests resolved subscriptions of the Java client. */
@Tag("slow")
class ResolvingClientTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final AtomicInteger GROUPS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static StoreClient store;

    private final String group = "g" + GROUPS.incrementAndGet();
    private final String app = group + "/app";
    private final String db = group + "/db";
    private final List<String> received = new CopyOnWriteArrayList<>();

    @TempDir
    Path cache;

    @BeforeAll
    static void start() throws IOException {
        Path key = directory.resolve("master.key");
        var _ = MasterKeyFile.add(key);
        cluster = TestCluster.start(directory.resolve("data"), 1, Map.of("secrets.key-file", key.toString()));
        store = cluster.node(0).connect();
    }

    @AfterAll
    static void stop() {
        store.close();
        cluster.close();
    }

    @Test
    void aRotationArrivesAlsoAcrossReconnections() throws Exception {
        publish(secret("v: 1"));
        publish(yaml(group + "/mid", "v: ${" + db + ":v}"));
        publish(yaml(app, "v: ${" + group + "/mid:v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint());
                ConfigSubscriber subscriber = plan(client).resolved().start(this::apply)) {
            subscriber.begun().join();
            publish(secret("v: 2"));
            awaitRunning(db, 2);

            member.restart(() -> publish(secret("v: 3")));
            awaitRunning(db, 3);
            member.restart(() -> TestCluster.await("the disconnection", () -> running(db) == -1));
            awaitRunning(db, 3);
            member.restart(() -> publish(secret("v: 4")));
            awaitRunning(db, 4);
            awaitRunning(app, 1);

            assertThat(received).containsExactly("v: 1", "v: 2", "v: 3", "v: 4");
        }
    }

    @Test
    void aRejectionAbortsTheCanaryOfASecretWithoutQuotingIt() throws Exception {
        publish(secret("v: good"));
        publish(yaml(app, "v: ${" + db + ":v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint());
                ConfigSubscriber subscriber = plan(client).resolved().start(this::apply)) {
            subscriber.begun().join();
            awaitRunning(db, 1);

            store.config()
                    .allowing(Harm.BROKEN_REFERENCES)
                    .startGray(secret("v: bad"), GrayRule.instances("i"), 1)
                    .join();

            TestCluster.await("the abort", () -> received.equals(List.of("v: good", "v: bad", "v: good")));
            assertThat(member.failures()).isNotEmpty().noneMatch(failure -> failure.contains("bad"));
        }
    }

    @Test
    void aSubscriberThatResolvesByItselfSendsNoReasonEither() throws Exception {
        publish(yaml(app, "bad: ${" + db + ":v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint());
                ConfigSubscriber subscriber = plan(client).start(this::apply)) {
            subscriber.begun().join();
            TestCluster.await("the rejection", () -> !member.failures().isEmpty());
            assertThat(member.failures()).allMatch(failure -> failure.contains("withheld"));
        }
    }

    @Test
    void anUnresolvedEntryHasNoDefaultsAndKeepsItsLastGoodValue() throws Exception {
        publish(yaml(app, "v: ${" + db + ":v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint());
                LiveConfig live = plan(client).resolved().open(WAIT)) {
            assertThatThrownBy(() -> live.values(app))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("an existing entry");

            publish(yaml(db, "v: 1"));
            TestCluster.await("the value", () -> live.unresolved(app).isEmpty());
            store.config()
                    .allowing(Harm.BROKEN_REFERENCES)
                    .startGray(yaml(db, "renamed: 2"), GrayRule.instances("i"))
                    .join();
            TestCluster.await("the error", () -> live.unresolved(app).isPresent());
            assertThat(live.values(app).integer("v", 0)).isEqualTo(1);

            store.config().abortGray(db).join();
            TestCluster.await("the end of the error", () -> live.unresolved(app).isEmpty());
            TestCluster.await(
                    "a clean status",
                    () -> store.config().receipts(app).join().subscribers().stream()
                            .anyMatch(status ->
                                    status.running() == 1 && status.failure().isEmpty()));
        }
    }

    @Test
    void anInstanceThatUsesAnEntryInTwoSubscriptionsHasOneRowWithTheWorseStatus() {
        String other = group + "/other";
        publish(yaml(db, "{v: 1, w: 1}"));
        publish(yaml(app, "v: ${" + db + ":v}"));
        publish(yaml(other, "w: ${" + db + ":w}"));
        try (ConfigSubscriber first = plan(store).resolved().start(this::apply);
                ConfigSubscriber second = store.config()
                        .follow()
                        .entry(other)
                        .as(Identity.of("i"))
                        .resolved()
                        .start(this::apply)) {
            first.begun().join();
            second.begun().join();
            awaitRunning(db, 1);
            publish(yaml(db, "{v: 2, w: bad}"));
            TestCluster.await(
                    "the rejection",
                    () -> store.config().receipts(db).join().subscribers().stream()
                            .anyMatch(status -> !status.failure().isEmpty()));

            assertThat(store.config().receipts(db).join().subscribers())
                    .singleElement()
                    .matches(status -> status.running() == 1);
        }
    }

    @Test
    void theCacheHoldsTheLastGoodResolutionAndSecretsOnlyOnRequest() throws Exception {
        publish(secret("v: 1"));
        publish(yaml(app, "v: ${" + db + ":v}"));
        plan(store).cachedIn(cache).open(WAIT).close();
        assertThat(offline(true)).as("a cache of stored entries").isEqualTo("not loaded");
        plan(store).resolved().cachedIn(cache).open(WAIT).close();
        assertThat(offline(true)).as("a withheld secret").isEqualTo("not loaded");
        plan(store).resolved().cachedIn(cache).cacheSecrets().open(WAIT).close();
        assertThat(offline(true)).isEqualTo("v: 1");
        assertThat(offline(false)).isEqualTo("v: ${" + db + ":v}");

        publish(secret("renamed: 2"));
        try (LiveConfig live =
                plan(store).resolved().cachedIn(cache).cacheSecrets().open(WAIT)) {
            assertThat(live.unresolved(app)).isPresent();
            assertThat(live.version(app).map(ConfigVersion::text)).contains("v: 1");
        }
        assertThat(offline(true)).isEqualTo("v: 1");
    }

    @Test
    void anEarlierCacheWithoutPlaceholdersServesAResolvedSubscription() throws Exception {
        publish(yaml(app, "v: 1"));
        plan(store).cachedIn(cache).open(WAIT).close();

        assertThat(offline(true)).isEqualTo("v: 1");
    }

    /** The content with which an application starts while its member is down. */
    private String offline(boolean resolved) throws Exception {
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint())) {
            member.close();
            ConfigPlan plan = plan(client).cachedIn(cache).cacheAfter(Duration.ZERO);
            try (LiveConfig live = (resolved ? plan.resolved() : plan).open()) {
                return live.await(Duration.ofSeconds(2))
                        ? live.version(app).orElseThrow().text()
                        : "not loaded";
            }
        }
    }

    @Test
    void aSubscriberStaysInTheStatusOfASecretUntilItRunsAVersionWithoutIt() throws Exception {
        publish(secret("v: 1"));
        publish(yaml(app, "v: ${" + db + ":v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint());
                ConfigSubscriber subscriber = plan(client).resolved().start(this::apply)) {
            subscriber.begun().join();
            awaitRunning(db, 1);
            publish(yaml(app, "v: bad"));
            TestCluster.await("the rejection", () -> !member.failures().isEmpty());
            publish(secret("v: 2"));
            assertThat(running(db)).isEqualTo(1);

            member.restart(() -> TestCluster.await("the disconnection", () -> running(db) == -1));
            awaitRunning(db, 1);

            publish(yaml(app, "v: good"));
            awaitRunning(app, 3);
            assertThat(running(db)).isEqualTo(-1);
        }
    }

    @Test
    void placeholdersThatAMemberHasNotResolvedNeverReachTheApplication() throws Exception {
        publish(yaml(db, "v: 1"));
        publish(yaml(app, "v: ${" + db + ":v}"));
        try (SubscriptionProxy member = new SubscriptionProxy(cluster.node(0));
                StoreClient client = StoreClient.connect(member.endpoint())) {
            member.ignoreResolve();
            try (ConfigSubscriber subscriber = plan(client).resolved().start(this::apply)) {
                assertThatThrownBy(() -> subscriber.begun().join())
                        .hasMessageContaining("does not resolve placeholders");
                assertThat(received).isEmpty();
            }
        }
    }

    private ConfigPlan plan(StoreClient client) {
        return client.config().follow().entry(app).as(Identity.of("i"));
    }

    private void apply(ConfigChange change) {
        String text = change.version().text();
        received.add(text);
        if (text.contains("bad")) {
            throw new IllegalArgumentException("cannot use " + text);
        }
    }

    private static Draft yaml(String entry, String content) {
        return Draft.of(entry, content).as(ConfigFormat.YAML);
    }

    private Draft secret(String content) {
        return yaml(db, content).secret();
    }

    private static void publish(Draft draft) {
        store.config().allowing(Harm.BROKEN_REFERENCES).publish(draft).join();
    }

    /** The version that the subscriber runs; -1 if it is not connected. */
    private static long running(String entry) {
        return store.config().receipts(entry).join().subscribers().stream()
                .mapToLong(status -> status.running())
                .max()
                .orElse(-1);
    }

    private static void awaitRunning(String entry, long version) {
        TestCluster.await(entry + " to run " + version, () -> running(entry) == version);
    }
}
