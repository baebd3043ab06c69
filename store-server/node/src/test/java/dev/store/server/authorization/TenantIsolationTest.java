package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/**
 * A tenant isolation test. It calls every method of every interface with generated requests, on a node that also holds
 * another tenant's data. That data contains a marker string. No response may contain the marker, and none of that data
 * may change. The server itself lists the methods, so a new one is tested without an edit here.
 */
@Timeout(300)
@Tag("slow")
class TenantIsolationTest {
    private static final String NARROW = "narrow";
    private static final long ROUNDING_MS = 10;

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl permissions;
    private static OtherTenantData otherTenant;
    private static GeneratedRequests generated;
    private static List<MethodDescriptor<DynamicMessage, DynamicMessage>> methods;
    private static int dnsPort;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(
                directory, 1, Map.of("dns.listen", TestCluster.OWN_PORT, "zookeeper.listen", TestCluster.OWN_PORT));
        dnsPort = cluster.node(0).dnsPort();
        permissions = TestAccessControl.enforce(cluster.node(0))
                .role(
                        NARROW,
                        all(AccessKind.ACCESS_KIND_KEYS, "own"),
                        all(AccessKind.ACCESS_KIND_KEYS, "/own/"),
                        all(AccessKind.ACCESS_KIND_KEYS, ".consul/session/"),
                        all(AccessKind.ACCESS_KIND_SERVICES, "own"),
                        all(AccessKind.ACCESS_KIND_LOCKS, "own"),
                        all(AccessKind.ACCESS_KIND_CONFIGURATION, "own"),
                        all(AccessKind.ACCESS_KIND_CONFIGURATION, "spring/own"),
                        all(AccessKind.ACCESS_KIND_CONFIGURATION, "spring/application"),
                        all(AccessKind.ACCESS_KIND_CONFIGURATION, "store.traffic/own"))
                .token(NARROW, NARROW)
                .token("reader", "reader");
        otherTenant = new OtherTenantData(permissions, cluster.node(0));
        otherTenant.createOwnData();
        try (ZooKeeperClient owner = new ZooKeeperClient(cluster.node(0)).withToken(TestAccessControl.secret("root"))) {
            owner.create(OtherTenantData.THEIR_ZNODE, OtherTenantData.MARKER);
            owner.create("/" + OtherTenantData.MARKER + "-listed", "");
        }
        generated = new GeneratedRequests(otherTenant);
        methods = ServedMethods.of(permissions.as("root"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Grant all(AccessKind kind, String prefix) {
        return Grant.newBuilder()
                .setKind(kind)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .addActions(AccessAction.ACCESS_ACTION_MANAGE)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    @Test
    void anAnonymousCallerReadsAndChangesNothing() throws Exception {
        assertIsolated("", generated::eachFieldAlone);
    }

    @Test
    void aNarrowCallerReadsAndChangesNothingOfAnotherTenant() throws Exception {
        assertIsolated(NARROW, generated::all);
    }

    /** The control: the requests are valid enough to reach the data, and the marker is recognized in each encoding. */
    @Test
    void aCallerWhoMayReadEverythingFindsTheMarkerThroughEveryInterface() throws Exception {
        try (ResponseCollector probes = new ResponseCollector()) {
            callEverything(probes, "reader", generated::whole);
            List<String> routes = List.of(
                    "store.v1.KV/Get",
                    "store.v1.KV/Range",
                    "etcdserverpb.KV/Txn",
                    "store.v1.Watch/Watch",
                    "store.v1.Config/Get",
                    "store.v1.Config/Search",
                    "store.v1.Config/Subscribe",
                    "store.v1.Subscriptions/Subscribe",
                    "store.v1.Config/ListSchemas",
                    "store.v1.Config/ListGrays",
                    "store.v1.Review/List",
                    "store.v1.Discovery/Resolve",
                    "store.v1.Discovery/WatchServices",
                    "store.v1.Locks/DescribeLock",
                    "store.v1.Locks/ListLocks",
                    "store.v1.Traffic/Get",
                    "store.v1.Znodes/Get",
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.Watch/Watch",
                    "v3electionpb.Election/Leader",
                    "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources",
                    "envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources",
                    "POST /v3/kv/range",
                    "GET /v1/kv/theirs",
                    "GET /v1/session/list",
                    "GET /v1/health/service/theirs",
                    "GET /eureka/apps/theirs",
                    "GET /spring/theirs/default",
                    "GET /sd/prometheus",
                    "dns theirs.service.store.");
            otherTenant.update();

            for (String route : routes) {
                TestCluster.await(
                        "the marker in a response of " + route,
                        () -> probes.stream()
                                .anyMatch(probe ->
                                        probe.route().equals(route) && OtherTenantData.isMarked(probe.received())));
            }
            assertThat(containing(probes, "names nothing that a permission"))
                    .as("routes that check no permission")
                    .isEmpty();
        }
    }

    @Test
    void dnsDoesNotRevealWhetherAnotherTenantHasAService() throws IOException {
        permissions.user("anonymous:dns", NARROW);

        for (String form :
                List.of("own.NAME.service.store.", "NAME.service.store.", "_NAME._own.store.", "NAME.node.store.")) {
            assertThat(MemberClient.query(dnsPort, form.replace("NAME", OtherTenantData.THEIRS), Type.A)
                            .getRcode())
                    .as(form)
                    .isEqualTo(MemberClient.query(dnsPort, form.replace("NAME", "missing"), Type.A)
                            .getRcode());
        }
    }

    @Test
    void aZooKeeperClientReadsAndChangesNothingOfAnotherTenant() throws Exception {
        TestCluster.Node node = cluster.node(0);
        try (ZooKeeperClient owner = new ZooKeeperClient(node).withToken(TestAccessControl.secret("root"));
                ZooKeeperClient anonymous = new ZooKeeperClient(node);
                ZooKeeperClient narrow = new ZooKeeperClient(node).withToken(TestAccessControl.secret(NARROW));
                ZooKeeperClient reader = new ZooKeeperClient(node).withToken(TestAccessControl.secret("reader"))) {
            ZooKeeperProbes.createData(owner, OtherTenantData.MARKER);
            ZooKeeperProbes control = new ZooKeeperProbes(reader);
            List<ZooKeeperProbes> outsiders = List.of(new ZooKeeperProbes(anonymous), new ZooKeeperProbes(narrow));
            // These requests store the sessions.
            control.drain();
            outsiders.forEach(ZooKeeperProbes::drain);
            Map<String, String> before = otherTenant.state();

            control.callEverything();
            outsiders.forEach(ZooKeeperProbes::callEverything);

            assertThat(otherTenant.state()).isEqualTo(before);
            assertThat(control.drain()).as("responses").anyMatch(text -> text.contains(OtherTenantData.MARKER));
            ZooKeeperProbes.update(owner, OtherTenantData.MARKER);
            assertThat(control.drain()).as("events").anyMatch(text -> text.contains(OtherTenantData.MARKER));
            outsiders.forEach(
                    probes -> assertThat(probes.drain()).noneMatch(text -> text.contains(OtherTenantData.MARKER)));
        }
    }

    private static void assertIsolated(String token, Function<Descriptor, Set<Message>> requests) throws Exception {
        permissions.user("anonymous:dns");
        try (ResponseCollector probes = new ResponseCollector()) {
            Map<String, String> before = otherTenant.state();
            long leaseMs = otherTenant.remainingLeaseMs();
            long startMs = otherTenant.expiryClockMs();
            callEverything(probes, token, requests);
            long elapsedMs = otherTenant.expiryClockMs() - startMs;
            assertThat(elapsedMs).isGreaterThan(ROUNDING_MS);

            Map<String, String> after = otherTenant.state();
            assertThat(after.entrySet().stream()
                            .filter(row -> !before.entrySet().contains(row)))
                    .as("new and changed rows")
                    .isEmpty();
            assertThat(after).hasSameSizeAs(before);
            assertThat(otherTenant.remainingLeaseMs())
                    .as("no lease was renewed")
                    .isLessThanOrEqualTo(leaseMs - otherTenant.leaseIds().size() * (elapsedMs - ROUNDING_MS));
            otherTenant.update();
            awaitDelivery();

            assertThat(onePerPath(marked(probes)))
                    .as("responses with the marker")
                    .isEmpty();
            assertThat(containing(probes, "the response contains data"))
                    .as("requests that only the check of the response has stopped")
                    .isEmpty();
        }
    }

    private static void callEverything(
            ResponseCollector probes, String token, Function<Descriptor, Set<Message>> requests) throws Exception {
        Channel channel = token.isEmpty() ? cluster.node(0).channel() : permissions.as(token);
        for (var method : methods) {
            requests.apply(ServedMethods.request(method)).forEach(request -> probes.call(channel, method, request));
        }
        new HttpProbes(probes, generated, cluster.node(0).clientEndpoint(), token).everyRoute(otherTenant.session());
        if (!token.isEmpty()) {
            permissions.user("anonymous:dns", token);
        }
        HttpProbes.dns(probes, dnsPort);
        probes.awaitAll();
    }

    /** Waits until the server has pushed the latest update to a subscriber that started after all the probes. */
    private static void awaitDelivery() {
        try (ResponseCollector last = new ResponseCollector()) {
            methods.stream()
                    .filter(method -> method.getFullMethodName().equals("store.v1.Discovery/WatchServices"))
                    .forEach(method -> last.call(
                            permissions.as("root"),
                            method,
                            WatchServicesRequest.newBuilder()
                                    .setService(OtherTenantData.THEIRS)
                                    .setAtLeastRevision(cluster.node(0).revision())
                                    .build()));
            TestCluster.await("the update", () -> marked(last).findAny().isPresent());
        }
    }

    private static Stream<ResponseCollector.Probe> marked(ResponseCollector probes) {
        return probes.stream().filter(probe -> OtherTenantData.isMarked(probe.received()));
    }

    private static Stream<ResponseCollector.Probe> containing(ResponseCollector probes, String text) {
        return onePerPath(probes.stream().filter(probe -> probe.received().contains(text)));
    }

    /** Keeps a failure message readable. */
    private static Stream<ResponseCollector.Probe> onePerPath(Stream<ResponseCollector.Probe> probes) {
        Set<String> seen = new HashSet<>();
        return probes.filter(probe -> seen.add(probe.route().split("\\?", 2)[0]));
    }
}
