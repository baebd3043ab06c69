package dev.store.server.mesh.subscriptions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.configuration.Release;
import dev.store.api.configuration.StagedConfig;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the Java client's resources tell the application when they lose a permission or a credential, or reject a version. */
@Timeout(120)
@Tag("slow")
class StaleResourcesTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl access;
    private static StoreClient root;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        access = TestAccessControl.enforce(cluster.node(0));
        root = builder().token(TestAccessControl.secret("root")).build();
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    private static StoreClientBuilder builder() {
        return StoreClient.builder().endpoints(cluster.node(0).clientEndpoint()).timeout(Duration.ofSeconds(30));
    }

    private static List<LiveResource> subscriptions(StoreClient client, String name) {
        return List.of(
                client.services().watch(name, update -> {}),
                client.services().balancer(name, BalancerOptions.DEFAULT),
                client.config().follow().entry(name + "/a").start(change -> {}),
                client.config().follow().entry(name + "/a").open(),
                client.config().follow().entry(name + "/a").resolved().stage(() -> {}));
    }

    private static List<LiveResource> watches(StoreClient client, String name) {
        return List.of(
                client.watch().prefix(name).start(events -> {}),
                client.watch().prefix(name).snapshot().start(events -> {}),
                client.locks().observe(name, holder -> {}));
    }

    /** Changes the data of every resource. A member checks the permission of a stream before its next message. */
    private static void change(String name) {
        root.kv().put(name, "changed").join();
        root.locks().lock(name).join();
        root.services()
                .register(Registration.of(name, "h", "2").address("127.0.0.2"))
                .join();
        root.config().publish(Draft.of(name + "/a", "changed")).join();
    }

    private static void awaitStale(List<LiveResource> resources, boolean stale) {
        resources.forEach(one -> TestCluster.await(one + " with stale = " + stale, () -> one.stale() == stale));
    }

    private static void awaitError(List<LiveResource> resources, ErrorCode code) {
        for (LiveResource one : resources) {
            TestCluster.await("the end of " + one, () -> one.error().isPresent());
            assertThat(one.error().map(StoreException::code)).as("%s", one).hasValue(code);
            assertThat(one.stale()).isTrue();
        }
    }

    @Test
    void aLostPermissionEndsWatchesAndMakesSubscriptionsStaleUntilItIsGrantedAgain() {
        access.token("denied", "administrator");
        root.config().publish(Draft.of("denied/a", "1")).join();
        try (StoreClient client =
                builder().token(TestAccessControl.secret("denied")).build()) {
            List<LiveResource> subscriptions = subscriptions(client, "denied");
            List<LiveResource> watches = watches(client, "denied");
            ServiceBalancer balancer = (ServiceBalancer) subscriptions.get(1);
            LiveConfig config = (LiveConfig) subscriptions.get(3);
            awaitStale(subscriptions, false);
            awaitStale(watches, false);

            access.token("denied");
            change("denied");
            awaitError(watches, ErrorCode.PERMISSION_DENIED);
            TestCluster.await(
                    "stale instances", () -> requireNonNull(balancer.state()).stale());
            TestCluster.await(
                    "a stale version",
                    () -> config.version("denied/a").orElseThrow().stale());
            awaitStale(subscriptions, true);

            access.token("denied", "administrator");
            awaitStale(subscriptions, false);
            assertThat(requireNonNull(balancer.state()).stale()).isFalse();
            assertThat(config.version("denied/a"))
                    .hasValueSatisfying(version -> assertThat(version).hasToString("denied/a version 2"));
        }
    }

    @Test
    void aRevokedFixedTokenEndsEverything() {
        access.token("fixed", "administrator");
        try (StoreClient client =
                builder().token(TestAccessControl.secret("fixed")).build()) {
            List<LiveResource> subscriptions = subscriptions(client, "fixed");
            List<LiveResource> watches = watches(client, "fixed");
            awaitStale(subscriptions, false);
            awaitStale(watches, false);

            access.revoke("fixed");
            change("fixed");

            awaitError(subscriptions, ErrorCode.UNAUTHENTICATED);
            awaitError(watches, ErrorCode.UNAUTHENTICATED);
        }
    }

    @Test
    void everythingWaitsForATokenFileThatIsReplacedLateAndEndsWithTheClient() throws IOException {
        access.token("old", "administrator").token("new", "administrator");
        Path file = Files.writeString(directory.resolve("token"), TestAccessControl.secret("old"));
        List<List<LiveResource>> all;
        try (StoreClient client = builder().tokenFile(file).build()) {
            RegisteredInstance instance = client.services()
                    .register(Registration.of("late", "h", "1")
                            .address("127.0.0.1")
                            .ttl(Duration.ofSeconds(3)))
                    .join();
            all = List.of(subscriptions(client, "late"), watches(client, "late"), List.of(instance));
            all.forEach(resources -> awaitStale(resources, false));

            access.revoke("old");
            change("late");
            all.forEach(resources -> awaitStale(resources, true));
            Files.writeString(file, TestAccessControl.secret("new"));

            all.forEach(resources -> awaitStale(resources, false));
        }
        all.forEach(resources -> awaitError(resources, ErrorCode.CANCELED));
    }

    @Test
    void anInvalidServiceWatchEnds() {
        awaitError(List.of(root.services().watch("not valid", update -> {})), ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void aLiveConfigKeepsTheAcceptedVersionsAndShowsPublicationsWhole() throws InterruptedException {
        root.config()
                .publish(Release.of(Draft.of("whole/a", "1"), Draft.of("whole/b", "1")))
                .join();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (LiveConfig config = root.config().follow().group("whole").open(Duration.ofSeconds(30))) {
            config.onChange(new ConfigListener() {
                @Override
                public void onChange(ConfigChange change) {
                    seen.add("during " + texts(config));
                    if (change.version().text().equals("bad")) {
                        throw new IllegalArgumentException("bad");
                    }
                }

                @Override
                public void onBatchComplete() {
                    seen.add("after " + texts(config));
                }
            });

            root.config()
                    .publish(Release.of(Draft.of("whole/a", "2"), Draft.of("whole/b", "2")))
                    .join();
            root.config().publish(Draft.of("whole/a", "bad")).join();

            for (String expected : List.of("during 1 1", "during 1 1", "after 2 2", "during 2 2", "after 2 2")) {
                assertThat(seen.take()).isEqualTo(expected);
            }
            assertThat(config.version("whole/a").map(ConfigVersion::text)).hasValue("bad");
            assertThat(config.accepted("whole/a").map(ConfigVersion::text)).hasValue("2");
        }
    }

    @Test
    void aPublicationThatNeedsSeveralMessagesArrivesWhole() throws Exception {
        String json = "[\"" + "x".repeat(600_000) + "\"]";
        BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
        CompletableFuture<StagedConfig> staged = new CompletableFuture<>();
        ConfigPlan plan = root.config().follow().group("large");
        try (LiveConfig live = plan.open(Duration.ofSeconds(30));
                StagedConfig stage = plan.stage(
                        () -> sizes.add(staged.join().snapshot().versions().size()))) {
            staged.complete(stage);
            stage.ready().get();
            assertThat(stage.snapshot().versions()).isEmpty();
            live.onChange(new ConfigListener() {
                @Override
                public void onChange(ConfigChange change) {}

                @Override
                public void onBatchComplete() {
                    sizes.add(live.snapshot().size());
                }
            });

            root.config()
                    .publish(Release.of(
                            Draft.of("large/a", json).as(ConfigFormat.JSON),
                            Draft.of("large/b", json).as(ConfigFormat.JSON)))
                    .join();

            assertThat(List.of(sizes.take(), sizes.take())).containsExactly(2, 2);
        }
    }

    private static String texts(LiveConfig config) {
        return config.snapshot().values().stream().map(ConfigVersion::text).collect(Collectors.joining(" "));
    }
}
