package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.NacosHttp;
import dev.store.server.testing.TestCluster;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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

/**
 * Tests that all of the server's APIs share one service registry: an instance registers, fails, recovers and
 * deregisters in all of them.
 */
@Timeout(60)
class SharedRegistryTest {
    private static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    @TempDir
    static Path directory;

    private static int dns;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        dns = TestCluster.freePort();
        cluster = TestCluster.start(
                directory, 1, Map.of("dns.listen", "127.0.0.1:" + dns, "nacos.listen", TestCluster.OWN_PORT));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestCluster.Node node() {
        return cluster.node(0);
    }

    private static Map<String, ServiceFinder> finders() {
        HttpCalls http = new HttpCalls(node().clientEndpoint());
        Map<String, ServiceFinder> finders = new LinkedHashMap<>();
        finders.put(
                "store.v1",
                service -> node()
                        .discovery()
                        .resolve(ResolveRequest.newBuilder().setService(service).build())
                        .getInstancesList()
                        .stream()
                        .anyMatch(instance -> instance.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL));
        finders.put(
                "Consul",
                service ->
                        !http.get("/v1/health/service/" + service + "?passing").isEmpty());
        finders.put(
                "Prometheus",
                service -> !http.get("/sd/prometheus?passing=true&service=" + service)
                        .isEmpty());
        finders.put(
                "Eureka",
                service -> http.get("/eureka/apps/" + service)
                        .path("application")
                        .path("instance")
                        .findValuesAsString("status")
                        .contains("UP"));
        finders.put(
                "Nacos",
                service -> !new NacosHttp(node())
                        .json("GET", "v1/ns/instance/list?healthyOnly=true&serviceName=" + service)
                        .path("hosts")
                        .isEmpty());
        finders.put("xDS", service -> xdsEndpoints(service) > 0);
        finders.put("DNS", service -> dnsAddresses(service) > 0);
        return finders;
    }

    private static int dnsAddresses(String service) throws IOException {
        SimpleResolver resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(dns);
        resolver.setTimeout(Duration.ofSeconds(20));
        Name name = Name.fromString(service + ".service.store.");
        return resolver.send(Message.newQuery(Record.newRecord(name, Type.A, DClass.IN)))
                .getSection(Section.ANSWER)
                .size();
    }

    private static int xdsEndpoints(String service) throws Exception {
        CompletableFuture<DiscoveryResponse> first = new CompletableFuture<>();
        StreamObserver<DiscoveryRequest> requests = AggregatedDiscoveryServiceGrpc.newStub(node().channel())
                .streamAggregatedResources(new StreamObserver<>() {
                    @Override
                    public void onNext(DiscoveryResponse response) {
                        first.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        first.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        requests.onNext(DiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder().setId("test").setUserAgentName("gRPC test"))
                .setTypeUrl(ENDPOINTS)
                .addResourceNames(service)
                .build());
        DiscoveryResponse response = first.get(20, TimeUnit.SECONDS);
        requests.onCompleted();
        return response.getResources(0).unpack(ClusterLoadAssignment.class).getEndpointsList().stream()
                .mapToInt(place -> place.getLbEndpointsCount())
                .sum();
    }

    @Test
    @Tag("full")
    void noApiReturnsTheAddressesOfACrashLoopEvenInAMassFailure() throws Exception {
        for (int i = 0; i < 3; i++) {
            DiscoveryCalls.register(
                    node(),
                    DiscoveryCalls.ephemeral("loop", "real", "" + i, 100_000).setAddress("10.0.0." + (i + 1)));
        }
        node().advanceClock(Duration.ofMinutes(5));
        for (int i = 0; i < 15; i++) {
            DiscoveryCalls.register(
                    node(),
                    DiscoveryCalls.ephemeral("loop", "crash", "" + i, 60_000)
                            .setAddress("10.0.1." + (i + 1))
                            .setDeregisterAfterMs(3_600_000));
            node().advanceClock(Duration.ofSeconds(4));
        }
        expire("crash", 15);
        awaitCritical(15);
        assertThat(DiscoveryCalls.resolve(node(), "loop").getProtected()).isFalse();
        assertThatCallersGetThreeInstances();

        node().advanceClock(Duration.ofMinutes(2));
        expire("real", 3);
        awaitCritical(18);
        assertThat(DiscoveryCalls.resolve(node(), "loop").getProtected()).isTrue();
        assertThatCallersGetThreeInstances();
    }

    /** Revokes the leases of instances, as their expiry would. */
    private void expire(String host, int instances) {
        RecordCommand command = RecordCommand.by(Caller.job("lease"));
        try (KeyspaceView view = node().server().replica().view()) {
            for (int i = 0; i < instances; i++) {
                view.get(Scope.records("default").key(new InstanceKey("loop", host, "" + i).heartbeatRecord()), 0)
                        .ifPresent(heartbeat -> command.revoke(heartbeat.leaseId()));
            }
        }
        node().server().replica().propose(command.build()).join();
    }

    private static void awaitCritical(int count) {
        TestCluster.await(
                "the expiries",
                () -> DiscoveryCalls.every(node(), "loop").getInstancesList().stream()
                                .filter(state -> state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL)
                                .count()
                        == count);
    }

    private static void assertThatCallersGetThreeInstances() throws Exception {
        assertThat(DiscoveryCalls.ids(DiscoveryCalls.resolve(node(), "loop")))
                .containsExactly("real/0", "real/1", "real/2");
        assertThat(dnsAddresses("loop")).isEqualTo(3);
        assertThat(xdsEndpoints("loop")).isEqualTo(3);
        assertThat(new HttpCalls(node().clientEndpoint())
                        .get("/eureka/apps/loop")
                        .findValuesAsString("status"))
                .filteredOn("UP"::equals)
                .hasSize(3);
        try (StoreClient store = node().connect();
                ServiceBalancer balancer =
                        store.services().balancer("loop", BalancerOptions.of(Balancing.ROUND_ROBIN))) {
            balancer.ready().join();
            assertThat(Stream.generate(() -> balancer.pick().instance().node()).limit(18))
                    .containsOnly("real");
        }
    }

    private static final class ByStore implements InstanceRegistrar {
        private InstanceRef.Builder ref(String service) {
            return InstanceRef.newBuilder().setService(service).setNode("host").setId(service);
        }

        @Override
        public void register(String service) {
            var _ = node().discovery()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService(service)
                                    .setNode("host")
                                    .setId(service)
                                    .setAddress("10.0.0.1")
                                    .addPorts(Port.newBuilder().setName("http").setNumber(80))
                                    .addChecks(Check.newBuilder()
                                            .setName("disk")
                                            .setReported(ReportedCheck.getDefaultInstance())
                                            .setInitial(HealthStatus.HEALTH_STATUS_PASSING)))
                            .build());
        }

        private void report(String service, HealthStatus status) {
            var _ = node().discovery()
                    .updateCheck(UpdateCheckRequest.newBuilder()
                            .setRef(ref(service))
                            .setCheck("disk")
                            .setStatus(status)
                            .build());
        }

        @Override
        public void fail(String service) {
            report(service, HealthStatus.HEALTH_STATUS_CRITICAL);
        }

        @Override
        public void recover(String service) {
            report(service, HealthStatus.HEALTH_STATUS_PASSING);
        }

        @Override
        public void remove(String service) {
            var _ = node().discovery()
                    .deregister(
                            DeregisterRequest.newBuilder().setRef(ref(service)).build());
        }
    }

    private static final class ByConsul implements InstanceRegistrar {
        private final HttpCalls http = new HttpCalls(node().clientEndpoint());

        @Override
        public void register(String service) throws Exception {
            http.send(
                    "PUT",
                    "/v1/agent/service/register",
                    "{\"Name\":\"" + service + "\",\"Address\":\"10.0.0.1\""
                            + ",\"Port\":80,\"Check\":{\"TTL\":\"60s\",\"Status\":\"passing\"}}");
        }

        @Override
        public void fail(String service) throws Exception {
            http.send("PUT", "/v1/agent/check/fail/service:" + service, "");
        }

        @Override
        public void recover(String service) throws Exception {
            http.send("PUT", "/v1/agent/check/pass/service:" + service, "");
        }

        @Override
        public void remove(String service) throws Exception {
            http.send("PUT", "/v1/agent/service/deregister/" + service, "");
        }
    }

    private static final class ByEureka implements InstanceRegistrar {
        private final HttpCalls http = new HttpCalls(node().clientEndpoint());

        private void report(String service, String status) throws Exception {
            http.send("POST", "/eureka/apps/" + service, """
                    {"instance": {"instanceId": "%1$s", "hostName": "host", "app": "%1$s", "ipAddr": "10.0.0.1",
                     "status": "%2$s", "port": {"$": 80, "@enabled": "true"},
                     "dataCenterInfo": {"name": "MyOwn"}}}""".formatted(service, status));
        }

        @Override
        public void register(String service) throws Exception {
            report(service, "UP");
        }

        @Override
        public void fail(String service) throws Exception {
            report(service, "DOWN");
        }

        @Override
        public void recover(String service) throws Exception {
            report(service, "UP");
        }

        @Override
        public void remove(String service) throws Exception {
            http.send("DELETE", "/eureka/apps/" + service + "/" + service, "");
        }
    }

    private static final class ByNacos implements InstanceRegistrar {
        private void send(String method, String service, boolean healthy) {
            new NacosHttp(node())
                    .ok(
                            method,
                            "v1/ns/instance?ip=10.0.0.1&port=80&ephemeral=false&serviceName=" + service + "&healthy="
                                    + healthy);
        }

        @Override
        public void register(String service) {
            send("POST", service, true);
        }

        @Override
        public void fail(String service) {
            send("POST", service, false);
        }

        @Override
        public void recover(String service) {
            register(service);
        }

        @Override
        public void remove(String service) {
            send("DELETE", service, true);
        }
    }

    private static void assertSeen(String service, boolean there, String after) {
        finders()
                .forEach((name, finder) -> TestCluster.await(name + " shows what was " + after, () -> {
                    try {
                        return finder.finds(service) == there;
                    } catch (Exception e) {
                        throw new AssertionError(name, e);
                    }
                }));
    }

    private static void comesAndGoes(String service, InstanceRegistrar registrar) throws Exception {
        // Otherwise the protection threshold would keep the only instance of a service visible while it is unhealthy.
        var _ = node().discovery()
                .setPolicy(SetPolicyRequest.newBuilder()
                        .setService(service)
                        .setPolicy(ServicePolicy.newBuilder().setProtectPercent(0))
                        .build());
        registrar.register(service);
        assertSeen(service, true, "registered");
        registrar.fail(service);
        assertSeen(service, false, "reported as unhealthy");
        registrar.recover(service);
        assertSeen(service, true, "reported as healthy");
        registrar.remove(service);
        assertSeen(service, false, "removed");
    }

    @Test
    void whatIsRegisteredByStoreIsSeenByAll() throws Exception {
        comesAndGoes("by-store", new ByStore());
    }

    @Test
    void whatIsRegisteredByConsulIsSeenByAll() throws Exception {
        comesAndGoes("by-consul", new ByConsul());
    }

    @Test
    void whatIsRegisteredByEurekaIsSeenByAll() throws Exception {
        comesAndGoes("by-eureka", new ByEureka());
    }

    @Test
    void whatIsRegisteredByNacosIsSeenByAll() throws Exception {
        comesAndGoes("by-nacos", new ByNacos());
    }
}
