package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.hosts;
import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.ids;
import static dev.store.server.testing.DiscoveryCalls.only;
import static dev.store.server.testing.DiscoveryCalls.resolve;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.TestCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests naming over gRPC. */
@Tag("slow")
class NacosNamingTest extends NacosNode {
    private static final String FIRST = "'ip':'10.0.0.1','port':80";
    private static final String SECOND = "'ip':'10.0.0.2','port':80";

    @Test
    void instanceIsStoredInStoresTermsAndReturnedAsItWasSent() {
        String methods = "m,".repeat(3_000);
        try (RpcClient client = RpcClient.connect(node())) {
            client.register(
                    "mapped",
                    FIRST + ",'weight':0.125,'clusterName':'hz','metadata':{'version':'v2','methods':'" + methods
                            + "','none':null}");

            Instance stored = only(resolve(node(), "mapped")).getInstance();
            assertThat(List.of(stored.getNode(), stored.getId(), stored.getZone(), stored.getVersion()))
                    .containsExactly("10.0.0.1", "80#hz", "hz", "v2");
            assertThat(stored.getWeight()).isEqualTo(13);
            JsonNode host = client.list("mapped").path("hosts").path(0);
            assertThat(host.path("weight").asDouble()).isEqualTo(0.125);
            assertThat(host.path("serviceName").asString()).isEqualTo("DEFAULT_GROUP@@mapped");
            assertThat(host.path("metadata").path("methods").asString()).isEqualTo(methods);
            assertThat(hosts(client.ok("ServiceQuery", "{'serviceName':'mapped','cluster':'sh,bj'}")
                            .path("serviceInfo")))
                    .isEmpty();
        }
    }

    @Test
    void listOmitsDisabledInstancesButKeepsUnhealthyOnesAndThoseWithoutWeight() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.ok(
                    "BatchInstance",
                    batch(
                            "kinds",
                            FIRST + ",'enabled':false",
                            SECOND + ",'weight':0",
                            "'ip':'10.0.0.3','port':80,'healthy':false"));

            JsonNode list = client.list("kinds");
            assertThat(hosts(list)).containsExactly("10.0.0.2:80", "10.0.0.3:80");
            assertThat(list.path("hosts").path(0).path("weight").asDouble()).isZero();
            assertThat(list.path("hosts").path(1).path("healthy").asBoolean()).isFalse();
            assertThat(ids(resolve(node(), "kinds"))).isEmpty();
        }
    }

    @Test
    void registrationReplacesTheConnectionsEarlierOneWithoutAnEmptyList() {
        try (RpcClient provider = RpcClient.connect(node());
                RpcClient caller = RpcClient.connect(node())) {
            provider.register("replaced", FIRST);
            caller.subscribe("replaced");

            provider.ok("BatchInstance", batch("replaced", SECOND, SECOND + ",'metadata':{'protocol':'tri'}"));
            assertThat(caller.awaitList("10.0.0.2:80", "10.0.0.2:80")).noneMatch(List::isEmpty);
            provider.register("replaced", FIRST);
            assertThat(caller.awaitList("10.0.0.1:80")).noneMatch(List::isEmpty);

            provider.ok("Instance", RpcClient.instance("replaced", FIRST).replace("registerI", "deregisterI"));
            caller.awaitList();
        }
    }

    @Test
    void lastOfManyChangesOfALargeServiceIsPushed() {
        try (RpcClient provider = RpcClient.connect(node());
                RpcClient caller = RpcClient.connect(node())) {
            caller.subscribe("large");
            caller.awaitList();

            String metadata = "'port':80,'metadata':{'methods':'" + "m,".repeat(3_000) + "'}";
            String[] instances = IntStream.range(10, 70)
                    .mapToObj(number -> "'ip':'10.0.0." + number + "'," + metadata)
                    .toArray(String[]::new);
            provider.ok("BatchInstance", batch("large", instances));
            provider.register("large", FIRST);

            caller.awaitList("10.0.0.1:80");
        }
    }

    @Test
    void disconnectRemovesOnlyWhatTheConnectionStillOwns() {
        try (RpcClient next = RpcClient.connect(node())) {
            try (RpcClient old = RpcClient.connect(node())) {
                old.ok("BatchInstance", batch("moved", FIRST, SECOND));
                next.register("moved", FIRST);
            }
            await("the removal", () -> every(node(), "moved").getInstancesCount() < 2);

            assertThat(hosts(next.list("moved"))).containsExactly("10.0.0.1:80");
        }
    }

    @Test
    void instanceOfThePythonClientOutlastsTwoTicksOfItsTimer() {
        try (RpcClient client = new RpcClient(node())) {
            client.open("10.0.0.1", "{'clientVersion':'Nacos-Python-Client:v3.2.0'}");
            client.register("python", FIRST);

            assertThat(only(resolve(node(), "python")).getInstance().getTtlMs()).isGreaterThan(60_000);
        }
    }

    @Test
    void lostInstanceIsRegisteredAgainWhileItsClientIsConnected() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("lost", FIRST);

            assertThat(DiscoveryCalls.deregister(node(), "lost", "10.0.0.1", "80#DEFAULT"))
                    .isTrue();

            await("the registration", () -> resolve(node(), "lost").getInstancesCount() == 1);
        }
    }

    @Test
    void drainOutlastsADisconnectButNotAShutdown() {
        String disable = "v1/ns/instance?serviceName=drained&ip=10.0.0.1&port=80&enabled=false";
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("drained", FIRST);
            http().ok("PUT", disable);
        }
        await("the removal", () -> every(node(), "drained").getInstancesCount() == 0);
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("drained", FIRST);
            assertThat(hosts(client.list("drained"))).isEmpty();

            client.ok("Instance", RpcClient.instance("drained", FIRST).replace("registerI", "deregisterI"));
            client.register("drained", FIRST);
            assertThat(hosts(client.list("drained"))).hasSize(1);
        }
    }

    @Test
    void weightEndsOnlyADrainThatWasSetThroughNacos() {
        String update = "v1/ns/instance?serviceName=warming&ip=10.0.0.1&port=80&";
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("warming", FIRST);
            http().ok("PUT", update + "weight=0");
            assertThat(ids(resolve(node(), "warming"))).isEmpty();
            http().ok("PUT", update + "weight=1");
            Instance instance = only(resolve(node(), "warming")).getInstance();

            var _ = node().discovery()
                    .updateInstance(UpdateInstanceRequest.newBuilder()
                            .setRef(Instances.ref(instance))
                            .setDraining(true)
                            .build());
            http().ok("PUT", update + "weight=0");
            http().ok("PUT", update + "weight=2");
            assertThat(ids(resolve(node(), "warming"))).isEmpty();

            http().ok("PUT", update + "enabled=true");
            assertThat(only(resolve(node(), "warming")).getInstance().getWeight())
                    .isEqualTo(200);
        }
    }

    @Test
    void instanceThatAnOperatorHasEnabledStaysSoAfterAReconnection() {
        try (RpcClient old = RpcClient.connect(node());
                RpcClient next = RpcClient.connect(node())) {
            old.register("enabled", FIRST + ",'enabled':false");
            http().ok("PUT", "v1/ns/instance?serviceName=enabled&ip=10.0.0.1&port=80&enabled=true&metadata=a%3Db");

            next.register("enabled", FIRST + ",'enabled':false");

            assertThat(next.list("enabled")
                            .path("hosts")
                            .path(0)
                            .path("metadata")
                            .path("a")
                            .asString())
                    .isEqualTo("b");
        }
    }

    @Test
    void subscriptionIsFollowedByAPushAndTimesRise() {
        try (RpcClient client = RpcClient.connect(node())) {
            long last = client.subscribe("timed").path("lastRefTime").asLong();
            for (int port = 1; port < 20; port++) {
                long time = client.push("NotifySubscriber")
                        .path("serviceInfo")
                        .path("lastRefTime")
                        .asLong();
                assertThat(time).isGreaterThan(last);
                last = time;
                DiscoveryCalls.register(node(), own("timed", "10.0.0." + port));
            }
        }
    }

    @Test
    void subscriberFollowsDrainsAndStandbysOfStoresOwnInstances() {
        DiscoveryCalls.register(node(), own("primary", "10.0.0.1"));
        DiscoveryCalls.register(node(), own("spare", "10.0.0.2"));
        policy("spare", ServicePolicy.newBuilder().addStandbyFor("primary"));
        policy(
                "primary",
                ServicePolicy.newBuilder().addFailover("service:spare").setFailoverReturnMs(1));
        try (RpcClient client = RpcClient.connect(node())) {
            assertThat(hosts(client.subscribe("primary"))).containsExactly("10.0.0.1:80");
            client.awaitList("10.0.0.1:80");

            var _ = node().discovery()
                    .updateInstance(UpdateInstanceRequest.newBuilder()
                            .setRef(DiscoveryCalls.ref("primary", "10.0.0.1", "i"))
                            .setDraining(true)
                            .build());
            assertThat(client.awaitList("10.0.0.2:80")).noneMatch(List::isEmpty);

            http().ok("PUT", "v1/ns/instance?serviceName=primary&ip=10.0.0.1&port=80&enabled=true");
            assertThat(client.awaitList("10.0.0.1:80")).noneMatch(List::isEmpty);
        }
    }

    @Test
    void drainOfANodeReachesSubscribers() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("hosted", "'ip':'10.9.0.1','port':80");
            client.subscribe("hosted");
            client.awaitList("10.9.0.1:80");

            DiscoveryCalls.register(
                    node(),
                    Instance.newBuilder()
                            .setService(Instances.NODES)
                            .setNode("10.9.0.1")
                            .setId("node")
                            .setAddress("10.9.0.1")
                            .setDraining(true));

            client.awaitList();
        }
    }

    @Test
    void servicesAreListedByGroupUnderTheirOriginalNames() {
        String name = "providers:" + "a.b/".repeat(60);
        try (RpcClient client = RpcClient.connect(node())) {
            client.register("listed@@" + name, FIRST);
            client.register("listed@@consumers:x::", "'ip':'10.0.0.1','port':0");

            JsonNode page = client.ok("ServiceList", "{'groupName':'listed','pageNo':2,'pageSize':1}");

            assertThat(page.path("count").asInt()).isEqualTo(2);
            assertThat(page.path("serviceNames").path(0).asString()).isEqualTo(name);
            assertThat(client.fails(501, "ServiceList", "{'selector':'{\\'type\\':\\'label\\'}'}"))
                    .contains("selector");
        }
    }

    @Test
    void requestWaitsBrieflyForTheSetup() {
        try (RpcClient client = new RpcClient(node())) {
            client.fails(301, "HealthCheck", "{}");
            client.ok("ServerCheck", "{}");

            CompletableFuture<JsonNode> early = client.send("HealthCheck", "{}");
            client.open("10.0.0.1", "{}");

            assertThat(early.join().path("success").asBoolean()).isTrue();
            assertThat(client.hasPush()).isFalse();
            assertThat(client.fails(302, "LockOperation", "{}")).contains("not supported");
            assertThat(client.fails(400, "ServiceQuery", "{'namespace':'default','serviceName':'s'}"))
                    .contains("nacos.namespaces");
        }
    }

    private void policy(String service, ServicePolicy.Builder policy) {
        TestCluster.awaitServed("the policy", () -> {
            var _ = node().discovery()
                    .setPolicy(SetPolicyRequest.newBuilder()
                            .setService(service)
                            .setPolicy(policy)
                            .build());
        });
    }

    private static Instance.Builder own(String service, String address) {
        return Instance.newBuilder()
                .setService(service)
                .setNode(address)
                .setId("i")
                .setAddress(address)
                .addPorts(Port.newBuilder().setNumber(80));
    }

    private static String batch(String service, String... instances) {
        return "{'type':'batchRegisterInstance','serviceName':'" + service + "','instances':[{"
                + String.join("},{", instances) + "}]}";
    }
}
