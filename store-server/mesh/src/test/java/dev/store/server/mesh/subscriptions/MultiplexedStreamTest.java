package dev.store.server.mesh.subscriptions;

import static dev.store.server.mesh.subscriptions.SubscribeCall.command;
import static dev.store.server.mesh.subscriptions.SubscribeCall.service;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.discovery.ServiceListener;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the multiplexed stream, and the Java client's use of it, on a node that enforces access control. */
@Timeout(120)
@Tag("slow")
class MultiplexedStreamTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl access;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        access = TestAccessControl.enforce(cluster.node(0));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Grant read(String prefix) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    private static void register(String namespace, String service, String id) {
        DiscoveryGrpc.newBlockingStub(access.as("root"))
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(Instance.newBuilder()
                                .setService(service)
                                .setNode("host")
                                .setId(id)
                                .setAddress("10.0.0.1"))
                        .build());
    }

    private static void publish(String group, String name, String yaml) {
        ConfigGrpc.newBlockingStub(access.as("root"))
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build());
    }

    @Test
    void aSubscriptionFailsOrIsCanceledWithoutAffectingTheOthers() throws Exception {
        access.role("mixed", read("mixed")).token("mixed", "mixed");
        try (SubscribeCall call = new SubscribeCall(access.as("mixed"))) {
            call.send(
                    service(1, "", "mixed"),
                    service(2, "", "denied"),
                    service(3, "other", "mixed"),
                    service(4, "", "mixed up"),
                    service(5, "", "mixed"),
                    service(6, "", "mixed"));
            assertThat(call.of(2).take().getError().getReason()).isEqualTo("PERMISSION_DENIED");
            assertThat(call.of(3).take().getError().getReason()).isEqualTo("PERMISSION_DENIED");
            assertThat(call.of(4).take().getError().getReason()).isEqualTo("INVALID_ARGUMENT");
            for (long id : List.of(1L, 5L, 6L)) {
                assertThat(call.of(id).take().getServices().getComplete()).isTrue();
            }

            call.send(
                    command(5).setCancel(true),
                    command(99).setCancel(true),
                    command(6).setAck(ConfigAck.getDefaultInstance()));
            assertThat(call.of(6).take().getError().getReason()).isEqualTo("INVALID_ARGUMENT");
            for (String id : List.of("1", "2")) {
                register("", "mixed", id);
                assertThat(call.of(1)
                                .take()
                                .getServices()
                                .getInstances(0)
                                .getInstance()
                                .getId())
                        .isEqualTo(id);
            }
            assertThat(call.of(5)).isEmpty();

            call.send(service(1, "", "mixed"));
            assertThat(call.failure()).hasMessageStartingWith("id: 1 ");
        }
    }

    @Test
    void eachSubscriptionIsAuthorizedInItsOwnNamespaceUntilThePermissionIsRevoked() throws Exception {
        access.role(
                        "two",
                        read("near"),
                        read("far").toBuilder().setNamespace("other").build())
                .token("two", "two");
        register("", "near", "1");
        register("other", "far", "1");
        try (SubscribeCall call = new SubscribeCall(access.as("two"))) {
            call.send(service(1, "", "near"), service(2, "other", "far"));
            for (long id : List.of(1L, 2L)) {
                assertThat(call.of(id).take().getServices().getInstancesCount()).isOne();
                assertThat(call.of(id).take().getServices().getComplete()).isTrue();
            }

            access.role("two", read("near"));
            register("other", "far", "2");

            assertThat(call.failure()).hasMessageContaining("permissions have changed");
            assertThat(call.of(2)).isEmpty();
        }
    }

    @Test
    void aFullStreamRefusesOnlyTheSurplus() throws Exception {
        try (SubscribeCall call = new SubscribeCall(access.as("root"))) {
            call.send(IntStream.rangeClosed(1, Limits.SUBSCRIPTIONS_PER_STREAM)
                    .mapToObj(id -> service(id, "", "full"))
                    .toArray(SubscriptionCommand.Builder[]::new));
            call.send(service(-1, "", "full"), command(1).setCancel(true), service(-2, "", "full"));

            assertThat(call.of(-1).take().getError().getReason()).isEqualTo("TOO_LARGE");
            assertThat(call.of(-2).take().getServices().getComplete()).isTrue();
        }
    }

    @Test
    void aKnownPolicyIsSentAgainOnlyAfterItHasChanged() throws Exception {
        publish("store.traffic", "known", "routes: [{timeout: 1s}]");
        TrafficWatchRequest.Builder watch = TrafficWatchRequest.newBuilder().addServices("known");
        try (SubscribeCall call = new SubscribeCall(access.as("root"))) {
            call.send(command(1).setTraffic(watch));
            TrafficWatchResponse first = call.of(1).take().getTraffic();
            watch.putAllKnown(
                    (first.getPoliciesCount() > 0 ? first : call.of(1).take().getTraffic()).getChecksumsMap());

            call.send(command(2).setTraffic(watch));
            TrafficWatchResponse resumed = call.of(2).take().getTraffic();
            assertThat(resumed.getResumedList()).containsExactly("known");
            assertThat(resumed.getPoliciesList()).isEmpty();

            publish("store.traffic", "known", "routes: [{timeout: 2s}]");
            assertThat(call.of(2).take().getTraffic().getPolicies(0).getVersion())
                    .isEqualTo(2);
            call.send(command(3).setTraffic(watch));
            assertThat(call.of(3).take().getTraffic().getPolicies(0).getVersion())
                    .isEqualTo(2);
        }
    }

    @Test
    void aLargeEntryWithItsJsonFormTakesLessThanItsText() throws Exception {
        String yaml = IntStream.range(0, 1_500)
                .mapToObj(i -> "property" + i + ": " + i + "\n")
                .collect(Collectors.joining());
        publish("large", "entry", yaml);
        ConfigSubscription.Builder start =
                ConfigSubscription.newBuilder().addGroups("large").setWithJson(true);
        BlockingQueue<ConfigVersion> versions = new LinkedBlockingQueue<>();
        try (SubscribeCall call = new SubscribeCall(access.as("root"));
                StoreClient client = StoreClient.builder()
                        .endpoints(cluster.node(0).clientEndpoint())
                        .token(TestAccessControl.secret("root"))
                        .build();
                ConfigSubscriber subscriber =
                        client.config().follow().group("large").start(change -> versions.add(change.version()))) {
            call.send(command(1).setConfig(start), command(2).setConfig(start.setAcceptGzip(true)));

            ConfigEntry plain = call.of(1).take().getConfig().getChanges(0).getEntry();
            assertThat(plain.getContent().toStringUtf8()).isEqualTo(yaml);
            assertThat(call.of(2).take().getSerializedSize()).isLessThan(yaml.length());
            ConfigVersion received = versions.take();
            assertThat(received.text()).isEqualTo(yaml);
            assertThat(received.json()).isEqualTo(plain.getJson().toStringUtf8());
        }
    }

    @Test
    void aDeniedSubscriptionSucceedsWithARotatedTokenWhileTheOldOneIsStillValid() throws Exception {
        access.role("before", read("kept")).token("before", "before");
        Path file = Files.writeString(directory.resolve("token"), TestAccessControl.secret("before"));
        BlockingQueue<String> loaded = new LinkedBlockingQueue<>();
        ServiceListener listener = update -> loaded.add(update.state().service());
        try (StoreClient client = StoreClient.builder()
                        .endpoints(cluster.node(0).clientEndpoint())
                        .tokenFile(file)
                        .build();
                var kept = client.services().watch("kept", listener);
                var added = client.services().watch("added", listener)) {
            assertThat(loaded.take()).isEqualTo("kept");

            Files.writeString(file, TestAccessControl.secret("root"));

            assertThat(loaded.take()).isEqualTo("added");
        }
    }

    @Test
    void subscriptionsThatResumeTogetherEachGetTheMissedVersionsInOrder() throws Exception {
        IntStream.rangeClosed(1, 4).forEach(version -> publish("missed", "entry", "version: " + version));
        ConfigSubscription.Builder resume = ConfigSubscription.newBuilder()
                .addGroups("missed")
                .addKnown(ConfigKnown.newBuilder()
                        .setKey(ConfigKey.newBuilder().setGroup("missed").setName("entry"))
                        .setVersion(1));
        try (SubscribeCall call = new SubscribeCall(access.as("root"))) {
            call.send(IntStream.range(0, 20)
                    .mapToObj(id -> command(id).setConfig(resume))
                    .toArray(SubscriptionCommand.Builder[]::new));
            call.send(command(0).setCancel(true), command(1).setCancel(true));

            for (int id = 2; id < 20; id++) {
                assertThat(call.of(id).take().getConfig().getChangesList())
                        .extracting(change -> change.getEntry().getVersion())
                        .containsExactly(2L, 3L, 4L);
            }
        }
    }

    @Test
    void delayedAcknowledgementsOfManySubscribersAllReachTheRolloutStatus() throws Exception {
        int subscribers = 60;
        publish("many", "entry", "version: 1");
        try (SubscribeCall call = new SubscribeCall(access.as("root"));
                StoreClient client = StoreClient.builder()
                        .endpoints(cluster.node(0).clientEndpoint())
                        .token(TestAccessControl.secret("root"))
                        .build()) {
            for (int i = 0; i < subscribers; i++) {
                client.config()
                        .follow()
                        .group("many")
                        .as(Identity.of("i" + i))
                        .start(change -> {})
                        .begun()
                        .get();
            }
            call.send(command(1).setConfig(ConfigSubscription.newBuilder().addGroups("many")));
            assertThat(call.of(1).take().getConfig().getAckDelayMs()).isPositive();

            publish("many", "entry", "version: 2");

            ConfigReceiptsRequest status = ConfigReceiptsRequest.newBuilder()
                    .setKey(ConfigKey.newBuilder().setGroup("many").setName("entry"))
                    .build();
            TestCluster.await(
                    "all acknowledgements",
                    () -> ConfigGrpc.newBlockingStub(access.as("root")).receipts(status).getReceiptsList().stream()
                                    .filter(receipt -> receipt.getRunningVersion() == 2)
                                    .count()
                            == subscribers);
        }
    }
}
