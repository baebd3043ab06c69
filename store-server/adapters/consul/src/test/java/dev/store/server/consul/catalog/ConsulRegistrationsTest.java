package dev.store.server.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Tests the identity of services, checks and nodes in Consul's API. Each test has its own namespace. Request bodies are
 * written with single quotes.
 */
class ConsulRegistrationsTest extends OneNode {
    private static final String EXTERNAL = "{'Node':'ext','Address':'10.0.0.5',";
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final String namespace = "registrations-" + NAMESPACES.incrementAndGet();
    private ConsulClient consul;

    @BeforeEach
    void connect() {
        consul = new ConsulClient(node().server().clientPort());
    }

    private String scoped(String path) {
        return path + (path.contains("?") ? "&" : "?") + "ns=" + namespace;
    }

    private Response send(String path, String body) {
        return consul.put(scoped(path), body.replace('\'', '"'));
    }

    private void put(String path, String body) {
        Response response = send(path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void register(String body) {
        put("agent/service/register", body);
    }

    private Response get(String path) {
        return consul.get(scoped(path));
    }

    /** Each check of a list as "id status". */
    private List<String> checks(String path) {
        List<String> checks = new ArrayList<>();
        get(path)
                .json()
                .forEach(check -> checks.add(check.path("CheckID").asString() + " "
                        + check.path("Status").asString()));
        return checks;
    }

    private List<InstanceState> instances(String service) {
        return node().discovery()
                .resolve(ResolveRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setEvery(true)
                        .build())
                .getInstancesList();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Test
    void removingACatalogCheckKeepsTheServicesOfItsNode() {
        put("catalog/register", EXTERNAL + "'Service':{'Service':'db'},'Check':{'CheckID':'c1','Status':'passing'}}");
        put("catalog/register", EXTERNAL + "'Service':{'Service':'cache'}}");
        put("catalog/register", EXTERNAL + "'Check':{'CheckID':'c2','ServiceID':'db','Status':'critical'}}");
        put("catalog/register", EXTERNAL + "'Service':{'Service':'db'}}");
        assertThat(checks("health/node/ext")).containsExactly("c1 passing", "c2 critical");

        put("catalog/deregister", "{'Node':'ext','CheckID':'c1'}");
        put("catalog/deregister", "{'Node':'ext','CheckID':'never'}");
        assertThat(send("catalog/deregister", "{'Node':'ext','Service':'db'}").body())
                .contains("unknown field \"Service\"");

        assertThat(checks("health/node/ext")).containsExactly("c2 critical");
        assertThat(get("catalog/services").json().propertyNames()).containsExactly("cache", "db");
    }

    @Test
    void servicesWithoutAnAddressFollowTheirNode() {
        put("catalog/register", EXTERNAL + "'Service':{'Service':'db'}}");
        put("catalog/register", "{'Node':'EXT','Address':'10.0.0.6','NodeMeta':{'rack':'r1'}}");

        assertThat(instances("db").get(0).getInstance().getAddress()).isEqualTo("10.0.0.6");
        assertThat(get("catalog/service/DB?node-meta=rack:r1").json().findValuesAsString("Address"))
                .containsExactly("10.0.0.6");
        assertThat(get("catalog/services?node-meta=rack:r2").json()).isEmpty();
        assertThat(get("catalog/nodes?filter=Meta.rack==r1").json().findValuesAsString("Node"))
                .containsExactly("EXT");
    }

    @Test
    void anIdThatMovesStaysOneInstanceWithItsMaintenanceAndChecks() {
        register("{'Name':'m','ID':'m1','Address':'10.0.0.2','Check':{'TTL':'1h'}}");
        put("agent/check/warn/service:m1", "");
        put("agent/check/register", "{'Name':'extra','ServiceID':'m1','TTL':'1h'}");
        put("agent/service/maintenance/m1?enable=true", "");

        register("{'Name':'m','ID':'m1','Address':'10.0.0.3','Check':{'TTL':'1h','Status':'passing'}}");
        assertThat(instances("m")).hasSize(1);
        String renamed = "{'Name':'n','ID':'m1','Address':'10.0.0.3','Check':{'TTL':'1h'}}";
        register(renamed);
        long index = get("health/service/n").index();
        register(renamed);

        assertThat(instances("m")).isEmpty();
        assertThat(get("health/service/n").index()).isEqualTo(index);
        assertThat(checks("health/checks/n"))
                .containsExactly("_service_maintenance:m1 critical", "extra critical", "service:m1 warning");
        put("agent/service/deregister/m1", "");
        assertThat(node().server().replica().leases())
                .noneMatch(lease -> lease.namespace().equals(namespace));
    }

    @Test
    void aRegistrationLeavesTheSameIdOfOtherHostsAndInterfacesAlone() {
        Instance other = ServiceDefinitionTranslator.ofAgent(
                ConsulJson.object().put("Name", "web").put("ID", "1"), "10.0.0.9");
        registerInRegistry(other.toBuilder());
        registerInRegistry(Instance.newBuilder()
                .setService("native")
                .setNode("127.0.0.1")
                .setId("1")
                .setAddress("h"));

        register("{'Name':'web','ID':'1'}");
        assertThat(get("catalog/service/web").json().findValuesAsString("Node"))
                .containsExactly("10.0.0.9", "127.0.0.1");
        put("agent/service/deregister/1", "");

        assertThat(get("catalog/service/web").json().findValuesAsString("Node")).containsExactly("10.0.0.9");
        assertThat(instances("native")).hasSize(1);
    }

    @Test
    void anIdNeverMeansTheInstanceOfAnotherHost() {
        register("{'Name':'web','Check':{'TTL':'1h','Status':'passing'}}");
        Instance own = instances("web").get(0).getInstance();
        put("agent/service/deregister/web", "");
        registerInRegistry(
                ServiceDefinitionTranslator.ofAgent(ConsulJson.object().put("Name", "web"), "10.0.0.9").toBuilder()
                        .addAllChecks(own.getChecksList()));
        List<String> before = checks("health/checks/web");

        for (String path : List.of(
                "service/deregister/web",
                "service/maintenance/web?enable=true",
                "check/fail/service:web",
                "check/pass/service:web",
                "check/deregister/service:web")) {
            assertThat(send("agent/" + path, "").status()).as(path).isEqualTo(404);
        }
        assertThat(send("agent/check/register", "{'Name':'c','ServiceID':'web','TTL':'1h'}")
                        .status())
                .isEqualTo(404);
        assertThat(checks("health/checks/web")).hasSize(1).isEqualTo(before);
    }

    @Test
    void eachTtlCheckExpiresByItselfAndOnlyAReportRevivesIt() {
        String service =
                "{'Name':'w','Checks':[{'CheckID':'a','TTL':'1s','Status':'passing'},{'CheckID':'b','TTL':'1h'}]}";
        register(service);
        TestCluster.await("the check's TTL expires", () -> {
            put("agent/check/pass/b", "");
            return checks("health/checks/w").equals(List.of("a critical", "b passing"));
        });

        register(service.replace("1s", "1h"));
        assertThat(checks("health/checks/w")).containsExactly("a critical", "b passing");
        assertThat(get("agent/checks").json().at("/a/Output").asString()).isEqualTo("TTL expired");
        put("agent/check/pass/a", "");
        assertThat(get("health/service/w?passing").json()).hasSize(1);
    }

    /** The record is the one that release c3596341 wrote for a service with a TTL check, in maintenance. */
    @Test
    void anInstanceOfAnEarlierReleaseIsServedRenewedAndMoved() {
        registerInRegistry(Instance.newBuilder()
                .setService("old")
                .setNode("10.0.0.2")
                .setId("o1")
                .setAddress("10.0.0.2")
                .setWeight(100)
                .setDraining(true)
                .setTtlMs(3_600_000)
                .setDeregisterAfterMs(60_000)
                .addChecks(Check.newBuilder().setName("service:o1").setReported(ReportedCheck.getDefaultInstance())));
        put("agent/check/pass/service:o1", "");
        assertThat(get("catalog/service/old").json().at("/0/Node").asString()).isEqualTo("10.0.0.2");

        register("{'Name':'old','ID':'o1','Address':'10.0.0.3'}");

        assertThat(checks("health/checks/old"))
                .containsExactly("_service_maintenance:o1 critical", "service:o1 passing");
        assertThat(instances("old"))
                .singleElement()
                .extracting(InstanceState::getInstance)
                .satisfies(instance -> {
                    assertThat(instance.getTtlMs()).isZero();
                    assertThat(instance.getChecks(0).getReported().getTtlMs()).isEqualTo(3_600_000);
                    assertThat(instance.getChecks(0).getDeregisterAfterMs()).isEqualTo(60_000);
                });
    }

    @Test
    void idsTagsAndWeightsAreStoredAndReturned() {
        for (String id : List.of("demo/p1", "a b#[c]+ü")) {
            register("{'Name':'demo','ID':'" + id + "','Check':{},'Tags':['grpc','" + "t".repeat(300) + "'],'Port':1,"
                    + "'Weights':{'Passing':500,'Warning':7},'Meta':{'version':'2'},'Address':'http://h_1/'}");
            JsonNode service =
                    get("health/service/demo?passing&tag=GRPC").json().at("/0/Service");
            assertThat(service.path("ID").asString()).isEqualTo(id);
            assertThat(service.path("Address").asString()).isEqualTo("http://h_1/");
            assertThat(service.path("Weights")).hasToString("{\"Passing\":500,\"Warning\":7}");
            Instance instance = instances("demo").get(0).getInstance();
            assertThat(List.of(
                            instance.getAddress(),
                            instance.getVersion(),
                            instance.getPorts(0).getProtocol()))
                    .containsExactly("h_1", "2", "grpc");
            put("agent/service/deregister/" + encode(id), "");
        }
    }

    @Test
    void theConnectRoutesListTheInstancesThatAreConnectNative() {
        put("agent/service/register", "{'Name':'w','ID':'plain'}");
        put(
                "catalog/register",
                "{'Node':'new','SkipNodeUpdate':true,'Service':{'Service':'w','Address':'127.0.0.9','Connect':{'Native':true}}}");

        assertThat(get("catalog/connect/w").json().findValuesAsString("Node")).containsExactly("new");
        assertThat(get("health/connect/w").json().findValuesAsString("Native")).containsExactly("true");
        assertThat(get("catalog/service/w").json()).hasSize(2);
    }

    @Test
    void aFieldThatStoreDoesNotImplementIsRefusedByName() {
        for (String field : List.of(
                "'Kind':'connect-proxy'",
                "'Connect':{'SidecarService':{}}",
                "'SocketPath':'/s'",
                "'Check':{'UDP':'localhost:1','Interval':'1s'}",
                "'Namespace':'other'")) {
            Response response = send("agent/service/register", "{'Name':'w'," + field + "}");
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.body()).containsAnyOf("Kind", "Connect", "SocketPath", "UDP", "Namespace");
        }
        assertThat(instances("w")).isEmpty();
    }

    @Test
    void theChecksAndMaintenanceOfANodeApplyToItsServices() {
        register("{'Name':'w','Address':'10.0.0.2'}");
        put("agent/check/register", "{'Name':'mem','TTL':'1h'}");
        assertThat(instances("w").get(0).getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_CRITICAL);
        assertThat(get("health/service/w?filter=Checks.Status!=passing").json()).hasSize(1);
        put("agent/check/pass/mem", "");
        CompletableFuture<Response> waiting = consul.getAsync(scoped(
                "health/service/w?passing&index=" + get("health/service/w").index()));

        put("agent/maintenance?enable=true", "");
        register("{'Name':'w','Address':'10.0.0.3'}");

        assertThat(waiting.join().json()).isEmpty();
        assertThat(instances("w").get(0).getInstance().getDraining()).isTrue();
        assertThat(get("agent/health/service/id/w?format=text").body()).isEqualTo("maintenance");
        assertThat(get("catalog/services").json().propertyNames()).containsExactly("w");
        put("agent/maintenance?enable=false", "");
        assertThat(get("health/service/w?passing").json()).hasSize(1);
    }

    @Test
    void aQueryWithTheCurrentHashWaitsForAChangeOfTheDefinition() {
        register("{'Name':'w','Check':{'TTL':'1h'}}");
        String hash = get("agent/service/w").json().path("ContentHash").asString();
        CompletableFuture<Response> waiting = consul.getAsync(scoped("agent/service/w?hash=" + hash));

        put("agent/check/pass/service:w", "");
        register("{'Name':'w','Port':81}");

        assertThat(waiting.join().json().path("Port").asInt()).isEqualTo(81);
    }

    @Test
    void checksThatAreAddedAtTheSameTimeAreAllKept() {
        register("{'Name':'w'}");
        IntStream.range(0, 12)
                .parallel()
                .forEach(i -> put("agent/check/register", "{'Name':'c" + i + "','ServiceID':'w','TTL':'1h'}"));

        assertThat(checks("health/checks/w")).hasSize(12);
    }

    private void registerInRegistry(Instance.Builder instance) {
        node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(instance)
                        .build());
    }
}
