package dev.store.server.crossprotocol;

import static dev.store.server.testing.ZooKeeperRegistrations.CURATOR;
import static dev.store.server.testing.ZooKeeperRegistrations.DUBBO_APPLICATION;
import static dev.store.server.testing.ZooKeeperRegistrations.DUBBO_URL;
import static dev.store.server.testing.ZooKeeperRegistrations.SPRING;
import static dev.store.server.testing.ZooKeeperRegistrations.encoded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests that the instances which ZooKeeper's clients register appear as services. */
@Timeout(120)
class ZooKeeperServicesTest {
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.listen", TestCluster.OWN_PORT,
            "dns.listen", TestCluster.OWN_PORT,
            "zookeeper.service-paths", "/services /dubbo");

    private static final List<ACL> LOOPBACK_ONLY =
            Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("ip", "127.0.0.1")));

    private static TestCluster cluster;
    private static TestCluster.Node node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory, 1, SETTINGS);
        node = cluster.node(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void dnsEnvoyAndPrometheusSeeInstancesUntilTheirSessionEnds() throws Exception {
        try (ZooKeeperClient client = new ZooKeeperClient(node)) {
            register(client, "/services/plain/one", CURATOR);
            register(client, "/services/client/9f030b09", SPRING);
            register(client, "/services/greeter/10.0.0.3:50051", DUBBO_APPLICATION);
            register(client, "/dubbo/shop.Greeter/providers/" + encoded(DUBBO_URL), "10.0.0.3");
            register(client, "/dubbo/shop.Greeter/consumers/" + encoded("consumer://10.0.0.9:1/shop.Greeter"), "");
            register(client, "/elsewhere/plain/two", CURATOR);

            for (var expected : Map.of(
                            "plain", List.of("10.0.0.1", "8081"),
                            "client", List.of("10.0.0.2", "8080"),
                            "greeter", List.of("10.0.0.3", "50051"),
                            "shop.Greeter", List.of("10.0.0.3", "50051"))
                    .entrySet()) {
                String service = expected.getKey();
                awaitOnly(service, instance -> true);
                assertThat(addresses(service))
                        .containsExactly(expected.getValue().get(0));
                assertThat(endpoints(service)).contains(expected.getValue());
                assertThat(get("/sd/prometheus?service=" + service)).contains(String.join(":", expected.getValue()));
            }
            assertThat(states(node.discovery(), "plain").get(0))
                    .extracting(InstanceState::getModifiedBy, InstanceState::getFromInterface)
                    .containsExactly("system:zookeeper", "zookeeper");
        }

        for (String service : List.of("plain", "client", "greeter", "shop.Greeter")) {
            awaitCount(node.discovery(), service, 0);
            assertThat(addresses(service)).isEmpty();
            assertThat(endpoints(service)).doesNotContain("10.0.0.");
            assertThat(get("/sd/prometheus?service=" + service)).doesNotContain("10.0.0.");
        }
    }

    @Test
    void anInstanceFollowsItsNodeAndKeepsAnOperatorsSettings() throws Exception {
        String path = "/services/changing/one";
        try (ZooKeeperClient client = new ZooKeeperClient(node)) {
            register(client, path, SPRING);
            UpdateInstanceRequest.Builder update =
                    UpdateInstanceRequest.newBuilder().setRef(Instances.ref(awaitOnly("changing", any -> true)));
            node.discovery().updateInstance(update.setWeight(7).build());

            client.setData(path, SPRING.replace("UP", "OUT_OF_SERVICE").getBytes(UTF_8), -1);
            assertThat(awaitOnly("changing", Instance::getDraining).getWeight()).isEqualTo(7);
            client.setData(path, SPRING.getBytes(UTF_8), -1);
            awaitOnly("changing", instance -> !instance.getDraining());

            node.discovery().updateInstance(update.setDraining(true).build());
            client.delete(path, -1);
            awaitCount(node.discovery(), "changing", 0);
            register(client, path, SPRING);
            assertThat(awaitOnly("changing", any -> true))
                    .extracting(Instance::getDraining, Instance::getWeight)
                    .containsExactly(true, 7);

            node.discovery()
                    .deregister(DeregisterRequest.newBuilder()
                            .setRef(update.getRef())
                            .build());
            awaitCount(node.discovery(), "changing", 1);
        }
    }

    @Test
    void aRestartedProviderStaysWhenItsOldSessionEnds() throws Exception {
        String providers = "/dubbo/Restarted/providers/";
        try (ZooKeeperClient restarted = new ZooKeeperClient(node)) {
            try (ZooKeeperClient old = new ZooKeeperClient(node)) {
                register(old, providers + encoded("dubbo://10.0.0.3:1/a?timestamp=9"), "");
                register(old, providers + encoded("dubbo://10.0.0.4:1/a"), "");
                register(restarted, providers + encoded("dubbo://10.0.0.3:1/a?timestamp=10"), "");
                awaitCount(node.discovery(), "Restarted", 2);
            }

            assertThat(awaitOnly("Restarted", any -> true).getMetadataMap()).containsEntry("timestamp", "10");
        }
    }

    @Test
    void badRegistrationsAreCountedAndAffectNoOtherInstance() throws Exception {
        Instance foreign = Instance.newBuilder()
                .setService("mixed")
                .setNode("10.0.0.1")
                .setId("taken")
                .setAddress("10.9.9.9")
                .build();
        node.discovery()
                .register(RegisterRequest.newBuilder().setInstance(foreign).build());
        try (ZooKeeperClient client = new ZooKeeperClient(node)) {
            register(client, "/services/mixed/taken", CURATOR);
            register(client, "/services/mixed/cut", CURATOR.substring(0, 40));
            register(client, "/services/mixed/huge", CURATOR + " ".repeat(900_000));
            register(client, "/services/mixed/port", CURATOR.replace("8081", "70000"));
            register(client, "/services/no name/one", CURATOR);
            register(client, "/dubbo/mixed/providers/no-url", "");
            client.create("/services/mixed/private", CURATOR.getBytes(UTF_8), LOOPBACK_ONLY, CreateMode.EPHEMERAL);
            client.create("/dubbo/mixed/routers", "10.0.0.3");
            register(client, "/services/mixed/good", CURATOR);

            awaitCount(node.discovery(), "mixed", 2);
            awaitSkipped(7);

            client.setACL("/services/mixed", LOOPBACK_ONLY, -1);
            awaitSkipped(8);
        }

        awaitSkipped(0);
        assertThat(awaitOnly("mixed", any -> true)).isEqualTo(foreign);
    }

    @Test
    @Tag("full")
    void moreInstancesThanOneTurnWritesAppearAndVanish() throws Exception {
        int count = 1_100;
        try (ZooKeeperClient client = new ZooKeeperClient(node)) {
            createParents(client, "/services/many/");
            client.multi(IntStream.range(0, count)
                    .mapToObj(i -> Op.create(
                            "/services/many/" + i,
                            CURATOR.getBytes(UTF_8),
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL))
                    .toList());

            awaitCount(node.discovery(), "many", count);
        }
        awaitCount(node.discovery(), "many", 0);
    }

    @Test
    @Tag("full")
    void aNewLeaderFinishesTheWorkOfTheOldOne(@TempDir Path directory) throws Exception {
        try (TestCluster three = TestCluster.start(directory, 3, SETTINGS)) {
            TestCluster.Node next = three.follower();
            try (ZooKeeperClient client = new ZooKeeperClient(next)) {
                register(client, "/services/leaving/one", CURATOR);
                register(client, "/services/staying/one", CURATOR);
                awaitCount(next.discovery(), "leaving", 1);
                awaitCount(next.discovery(), "staying", 1);
                List<InstanceState> staying = states(next.discovery(), "staying");
                // What a leader leaves behind if it fails before it has handled the deletion of a whole directory.
                next.discovery()
                        .register(RegisterRequest.newBuilder()
                                .setInstance(
                                        staying.get(0).getInstance().toBuilder().setService("orphan"))
                                .build());
                client.delete("/services/leaving/one", -1);
                register(client, "/services/coming/one", CURATOR);

                three.handLeadershipTo(next);

                awaitCount(next.discovery(), "leaving", 0);
                awaitCount(next.discovery(), "orphan", 0);
                awaitCount(next.discovery(), "coming", 1);
                assertThat(states(next.discovery(), "staying")).isEqualTo(staying);
            }
        }
    }

    @Test
    void writingAnInstanceNeedsThePermissionOnItsService(@TempDir Path directory) throws Exception {
        try (TestCluster secured = TestCluster.start(directory, 1, SETTINGS)) {
            Grant keys = Grant.newBuilder()
                    .setKind(AccessKind.ACCESS_KIND_KEYS)
                    .addActions(AccessAction.ACCESS_ACTION_READ)
                    .addActions(AccessAction.ACCESS_ACTION_WRITE)
                    .build();
            Grant own = keys.toBuilder()
                    .setKind(AccessKind.ACCESS_KIND_SERVICES)
                    .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("own")))
                    .build();
            TestAccessControl access = TestAccessControl.enforce(secured.node(0))
                    .role("app", keys, own)
                    .token("app", "app");
            try (ZooKeeperClient root = new ZooKeeperClient(secured.node(0));
                    ZooKeeperClient app = new ZooKeeperClient(secured.node(0))) {
                register(root.withToken(TestAccessControl.secret("root")), "/services/other/one", CURATOR);
                createParents(app.withToken(TestAccessControl.secret("app")), "/services/own/");

                // Dubbo uses this ACL whenever it has a credential.
                app.create(
                        "/services/own/one",
                        CURATOR.replace("plain", "other").getBytes(UTF_8),
                        ZooDefs.Ids.CREATOR_ALL_ACL,
                        CreateMode.EPHEMERAL);
                assertConsumerMayWriteButNotProvide(app);

                awaitCount(DiscoveryGrpc.newBlockingStub(access.as("root")), "own", 1);
                awaitCount(DiscoveryGrpc.newBlockingStub(access.as("root")), "other", 1);
            }
        }
    }

    private static void assertConsumerMayWriteButNotProvide(ZooKeeperClient app) throws Exception {
        register(app, "/dubbo/other/consumers/url", "10.0.0.9");
        register(app, "/dubbo/mapping/other", "a");
        app.setData("/dubbo/mapping/other", "a,b".getBytes(UTF_8), -1);
        app.create("/dubbo/other/providers", "10.0.0.9");

        byte[] json = CURATOR.getBytes(UTF_8);
        List<ACL> open = ZooDefs.Ids.OPEN_ACL_UNSAFE;
        for (Op denied : List.of(
                Op.create("/services/other/two", json, open, CreateMode.EPHEMERAL),
                Op.create("/services/other/", json, open, CreateMode.EPHEMERAL_SEQUENTIAL),
                Op.create("/dubbo/other/providers", json, open, CreateMode.EPHEMERAL_SEQUENTIAL),
                Op.create("/dubbo/other/providers/" + encoded(DUBBO_URL), null, open, CreateMode.EPHEMERAL),
                Op.setData("/dubbo/mapping/other", json, -1),
                Op.setData("/services/other/one", null, -1),
                Op.delete("/services/other/one", -1))) {
            assertThatThrownBy(
                            () -> app.multi(List.of(denied)), denied.getPath().replace("%", "%%"))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
        // Pipelined writes share a command.
        for (String path : List.of("/services/own/a", "/services/own/b", "/services/other/pipelined")) {
            byte[] data = path.contains("other") ? json : null;
            app.create(path, data, open, CreateMode.PERSISTENT, (code, asked, context, name) -> {}, null);
        }
        assertThat(app.getChildren("/services/other", false)).containsExactly("one");
        for (String path : List.of("/services/other", "/services/other/one")) {
            assertThatThrownBy(() -> app.setACL(path, LOOPBACK_ONLY, -1))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    private static void register(ZooKeeperClient client, String path, String data) throws Exception {
        createParents(client, path);
        client.create(path, data, CreateMode.EPHEMERAL);
    }

    private static void createParents(ZooKeeperClient client, String path) throws Exception {
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            if (client.exists(path.substring(0, slash), false) == null) {
                client.create(path.substring(0, slash), "");
            }
        }
    }

    private static List<InstanceState> states(DiscoveryGrpc.DiscoveryBlockingStub discovery, String service) {
        return discovery
                .resolve(ResolveRequest.newBuilder()
                        .setService(service)
                        .setEvery(true)
                        .build())
                .getInstancesList();
    }

    private static void awaitCount(DiscoveryGrpc.DiscoveryBlockingStub discovery, String service, int count) {
        TestCluster.await(
                count + " instances of " + service,
                () -> states(discovery, service).size() == count);
    }

    /** Waits until the service has one instance, which matches. */
    private static Instance awaitOnly(String service, Predicate<Instance> expected) {
        TestCluster.await("the instance of " + service, () -> {
            List<InstanceState> states = states(node.discovery(), service);
            return states.size() == 1 && expected.test(states.get(0).getInstance());
        });
        return states(node.discovery(), service).get(0).getInstance();
    }

    private static void awaitSkipped(int count) {
        TestCluster.await(
                count + " skipped instances",
                () -> get("/metrics")
                        .lines()
                        .anyMatch(line -> line.matches("store_zookeeper_skipped_instances " + count + "(\\.0)?")));
    }

    private static List<String> addresses(String service) throws IOException {
        SimpleResolver resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(node.dnsPort());
        resolver.setTimeout(Duration.ofSeconds(20));
        Record question = Record.newRecord(Name.fromString(service + ".service.store."), Type.A, DClass.IN);
        return resolver.send(Message.newQuery(question)).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    private static String endpoints(String service) throws Exception {
        var stream =
                AggregatedDiscoveryServiceGrpc.newBlockingV2Stub(node.channel()).streamAggregatedResources();
        try {
            stream.write(DiscoveryRequest.newBuilder()
                    .setNode(Node.newBuilder().setId("test"))
                    .setTypeUrl(ResourceKind.ENDPOINTS.url())
                    .addResourceNames(service)
                    .build());
            return stream.read(1, TimeUnit.MINUTES)
                    .getResources(0)
                    .unpack(ClusterLoadAssignment.class)
                    .toString();
        } finally {
            stream.cancel("done", null);
        }
    }

    private static String get(String path) {
        try (InputStream body =
                URI.create("http://" + node.clientEndpoint() + path).toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
