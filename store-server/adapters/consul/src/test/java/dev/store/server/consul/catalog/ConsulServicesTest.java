package dev.store.server.consul.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveRequest;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.net.URLEncoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests services through Consul's HTTP API. */
class ConsulServicesTest extends OneNode {
    private ConsulClient consul;
    private String service;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
        service = name();
    }

    private void register(String more) {
        Response response = consul.put("agent/service/register", "{\"Name\":\"" + service + "\"" + more + "}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private List<InstanceState> instances() {
        return node().discovery()
                .resolve(ResolveRequest.newBuilder()
                        .setService(service)
                        .setEvery(true)
                        .build())
                .getInstancesList();
    }

    private void registerByStore(Instance.Builder instance) {
        node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(instance.setService(service))
                        .build());
    }

    private JsonNode passing() {
        return consul.get("health/service/" + service + "?passing").json();
    }

    @Test
    void aServiceIsAnInstanceOfTheRegistry() {
        register(",\"ID\":\"one\",\"Address\":\"10.0.0.1\",\"Port\":80,\"Tags\":[\"a\"],\"Meta\":{\"k\":\"v\"},"
                + "\"Check\":null,\"Checks\":null,\"Weights\":null,\"EnableTagOverride\":null");

        assertThat(instances()).singleElement().satisfies(state -> {
            assertThat(state.getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
            assertThat(state.getInstance().getNode()).isEqualTo("10.0.0.1");
            assertThat(state.getInstance().getPorts(0).getNumber()).isEqualTo(80);
            assertThat(state.getInstance().getMetadataMap()).containsEntry("k", "v");
        });
        assertThat(consul.get("agent/services").json().get("one").get("Port").asInt())
                .isEqualTo(80);

        assertThat(consul.put("agent/service/deregister/one", "").status()).isEqualTo(200);
        assertThat(instances()).isEmpty();
        assertThat(consul.put("agent/service/deregister/one", "").status()).isEqualTo(404);
    }

    @Test
    void anInstanceOfTheRegistryIsAService() {
        registerByStore(Instance.newBuilder()
                .setNode("host")
                .setId("i")
                .setAddress("10.0.0.2")
                .addPorts(Port.newBuilder().setNumber(81))
                .setZone("z")
                .setTtlMs(60_000)
                .addTags("t"));

        JsonNode found = passing().get(0);
        assertThat(found.get("Node").get("Node").asString()).isEqualTo("host");
        assertThat(found.get("Service").get("Address").asString()).isEqualTo("10.0.0.2");
        assertThat(found.get("Service").get("Meta").get("zone").asString()).isEqualTo("z");
        assertThat(found.get("Checks").get(1).get("Status").asString()).isEqualTo("passing");
        assertThat(consul.get("catalog/service/" + service + "?tag=t").json()).hasSize(1);
        assertThat(consul.get("catalog/service/" + service + "?tag=other").json())
                .isEmpty();
        assertThat(consul.get("catalog/services").json().get(service).get(0).asString())
                .isEqualTo("t");
        assertThat(consul.get("catalog/node/host").json().get("Services").has("i"))
                .isTrue();
        assertThat(consul.get("health/state/any?filter=ServiceName==" + service).json())
                .hasSize(1);
    }

    @Test
    void aTtlCheckIsReportedByItsOwner() {
        register(",\"Check\":{\"TTL\":\"60s\"}");
        assertThat(passing()).isEmpty();

        String check = "service:" + service;
        assertThat(consul.put("agent/check/pass/" + check + "?note=fine", "").status())
                .isEqualTo(200);
        assertThat(passing()).hasSize(1);
        consul.put("agent/check/update/" + check, "{\"Status\":\"warning\",\"Output\":\"slow\"}");
        assertThat(passing()).isEmpty();
        assertThat(consul.get("agent/checks").json().get(check).get("Output").asString())
                .isEqualTo("slow");
        assertThat(consul.get("agent/health/service/id/" + service).status()).isEqualTo(429);
        consul.put("agent/check/fail/" + check, "");
        assertThat(consul.get("agent/health/service/name/" + service).status()).isEqualTo(503);
        assertThat(consul.put("agent/check/pass/service:none", "").body()).startsWith("Unknown check ID");
    }

    @Test
    void aServiceInMaintenanceDrains() {
        register(",\"Meta\":{}");

        consul.put("agent/service/maintenance/" + service + "?enable=true&reason=disk", "");

        assertThat(instances().get(0).getInstance().getDraining()).isTrue();
        assertThat(passing()).isEmpty();
        JsonNode checks = consul.get("health/checks/" + service).json();
        assertThat(checks.get(0).get("Notes").asString()).isEqualTo("disk");
        consul.put("agent/service/maintenance/" + service + "?enable=false", "");
        assertThat(passing().get(0).get("Service").get("Meta")).isEmpty();
    }

    @Test
    void aBlockingQueryWakesWhenItsServiceChanges() {
        long unknown = consul.get("health/service/" + service).index();
        assertThat(unknown).isEqualTo(1);
        CompletableFuture<Response> waits = consul.getAsync("health/service/" + service + "?index=" + unknown);

        consul.put("agent/service/register", "{\"Name\":\"" + service + "-other\"}");
        register("");

        assertThat(waits.join().json()).hasSize(1);
        long index = waits.join().index();
        consul.put("agent/service/deregister/" + service + "-other", "");
        assertThat(consul.get("health/service/" + service).index()).isEqualTo(index);
        assertThat(consul.get("health/service/" + service + "?wait=10ms&index=" + index)
                        .index())
                .isEqualTo(index);
        CompletableFuture<Response> gone = consul.getAsync("health/service/" + service + "?index=" + index);
        consul.put("agent/service/deregister/" + service, "");
        assertThat(gone.join().json()).isEmpty();
        assertThat(gone.join().index()).isGreaterThan(index);
        assertThat(consul.get("health/service/" + service).index())
                .isEqualTo(gone.join().index());
    }

    @Test
    void aRepeatedQuerySeesChanges() {
        String path = "health/service/" + name();
        for (int port = 80; port < 83; port++) {
            consul.put("agent/service/register", "{\"Name\":\"" + name() + "\",\"Port\":" + port + "}");

            for (String parameters : List.of("", "?passing", "?stale", "?pretty", "")) {
                Response response = consul.get(path + parameters);
                assertThat(response.json().get(0).at("/Service/Port").asInt()).isEqualTo(port);
                assertThat(response.index()).isEqualTo(consul.get(path).index());
            }
            assertThat(consul.get("catalog/service/" + name())
                            .json()
                            .get(0)
                            .get("ServicePort")
                            .asInt())
                    .isEqualTo(port);
            assertThat(consul.get(path + "?tag=none").json()).isEmpty();
        }
        consul.put("agent/service/deregister/" + name(), "");
        assertThat(consul.get(path).body()).isEqualTo("[]");
    }

    @Test
    void theCatalogRegistersServicesOfOtherNodes() {
        String body = "{\"Node\":\"outside\",\"Address\":\"10.0.0.3\",\"Service\":{\"Service\":\"" + service
                + "\",\"Port\":5432},\"Check\":{\"Status\":\"passing\"}}";
        assertThat(consul.put("catalog/register", body).body()).isEqualTo("true");

        assertThat(passing().get(0).get("Node").get("Node").asString()).isEqualTo("outside");

        consul.put("catalog/deregister", "{\"Node\":\"outside\"}");
        TestCluster.await("all instances are deregistered", () -> instances().isEmpty());
    }

    @Test
    void aCheckIsAddedToAServiceAndRemoved() {
        register("");

        Response added = consul.put(
                "agent/check/register",
                "{\"Name\":\"more\",\"ServiceID\":\"" + service + "\",\"TTL\":\"1m\",\"Status\":\"critical\"}");

        assertThat(added.status()).as(added.body()).isEqualTo(200);
        assertThat(passing()).isEmpty();
        consul.put("agent/check/deregister/more", "");
        assertThat(passing()).hasSize(1);
    }

    @Test
    void invalidInputGetsAOneLineError() {
        List<Response> wrong = List.of(
                consul.put("agent/service/register", "{}"),
                consul.put("agent/service/register", "{\"Name\":[1]}"),
                consul.put("agent/service/register", "{\"Name\":\"a b/c\"}"),
                consul.put("agent/service/register", "[".repeat(5_000)),
                consul.put("agent/service/register", "{\"Name\":\"a\",\"Check\":{\"Args\":[\"sh\"]}}"),
                consul.put("agent/service/register", "{\"Name\":\"a\",\"Check\":{\"HTTP\":\"http://example.org/\"}}"),
                consul.put("session/create", "{\"LockDelay\":\"soon\"}"),
                consul.put("txn", "{}"),
                consul.get("health/service/"),
                consul.get("health/service/x?index=a"),
                consul.get("health/service/x?index=1&wait=a"),
                consul.get("health/service/x?stale&consistent"),
                consul.get("health/service/x?filter=a"),
                consul.get("health/state/none"));

        assertThat(wrong).allSatisfy(response -> {
            assertThat(response.status()).as(response.body()).isEqualTo(400);
            assertThat(response.body().strip()).isNotEmpty().doesNotContain("\n", "Exception", "\tat ");
        });
        assertThat(consul.get("acl/tokens").status()).isEqualTo(404);
        assertThat(consul.send("DELETE", "agent/self", "").status()).isEqualTo(405);
        assertThat(consul.put("kv/" + name(), "x".repeat((512 << 10) + 1)).status())
                .isEqualTo(413);
    }

    @Test
    void statusRoutesReportTheLeaderAndAnAgent() {
        assertThat(consul.get("status/leader").json().asString()).isEqualTo(node().raftEndpoint());
        assertThat(consul.get("status/peers").json()).hasSize(1);
        assertThat(consul.get("agent/self")
                        .json()
                        .get("Config")
                        .get("Datacenter")
                        .asString())
                .isEqualTo("dc1");
        assertThat(consul.get("catalog/datacenters").body()).isEqualTo("[\"dc1\"]");
        assertThat(consul.get("agent/members").json().get(0).get("Status").asInt())
                .isEqualTo(1);
    }

    @Test
    void anExpensiveFilterGetsAResultOrARefusal() {
        register(",\"Meta\":{\"m\":\"" + "x".repeat(500) + "\"}");
        String path = "health/service/" + service + "?filter=";
        String large = "Service.Meta.m not matches `([yz]{1000}){19}`";

        assertThat(consul.get(path + URLEncoder.encode(large, UTF_8)).json()).hasSize(1);
        Response refused = consul.get(path + URLEncoder.encode((large + " or ").repeat(50) + large, UTF_8));
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).contains("fewer or smaller regular expressions");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "catalog/nodes",
                "catalog/services",
                "catalog/service/NAME?tag=NAME",
                "catalog/node/NAME",
                "health/node/NAME",
                "health/checks/NAME",
                "health/service/NAME",
                "health/state/any",
                "health/state/critical"
            })
    void aListThatWasReadBeforeHasEachChange(String route) {
        String path = route.replace("NAME", service);
        assertThat(consul.get(path).body()).doesNotContain('"' + service + '"');

        Response registered = consul.put("catalog/register", """
                {"Node": "NAME", "Address": "10.0.0.9", "Service": {"Service": "NAME", "Tags": ["NAME"]},
                 "Check": {"CheckID": "c", "Name": "c", "ServiceID": "NAME", "Status": "critical"}}""".replace("NAME", service));

        assertThat(registered.status()).as(registered.body()).isEqualTo(200);
        assertThat(consul.get(path).body())
                .contains('"' + service + '"')
                .isEqualTo(consul.get(path).body());

        consul.put("catalog/deregister", "{\"Node\": \"" + service + "\"}");

        assertThat(consul.get(path).body()).doesNotContain('"' + service + '"');
    }
}
