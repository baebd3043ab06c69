package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests Eureka's rules for identity, status and stored fields, and what other interfaces see of them. */
class EurekaRulesTest extends OneNode {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private String app;

    @BeforeEach
    void nameApplication() {
        app = name().toUpperCase(Locale.ROOT);
    }

    @Test
    void anIdThatMovesToAnotherHostIsListedOnceAndKeepsItsOverride() throws Exception {
        register("'hostName':'old'");
        assertThat(status("PUT", "/i/status?value=OUT_OF_SERVICE")).isEqualTo(200);
        send("GET", "apps/delta", "", "json").join();

        register("'hostName':'new'");

        assertThat(stored()).extracting(state -> state.getInstance().getNode()).containsExactly("new");
        assertThat(shown("i").path("status").asString()).isEqualTo("OUT_OF_SERVICE");
        assertThat(delta()).extracting(one -> one.path("actionType").asString()).containsExactly("ADDED");
        assertThat(status("DELETE", "/i")).isEqualTo(200);
        assertThat(stored()).isEmpty();
        assertThat(delta()).extracting(one -> one.path("actionType").asString()).containsExactly("DELETED");
    }

    @Test
    void anIdMayHaveAnyPrintableCharacter() throws Exception {
        for (String id : List.of("a b", "demo/p1", "a+b#[c]?%41", "zürich;x", "x".repeat(300))) {
            register("'instanceId':'" + id + "'");
            String path = URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20");

            assertThat(shown(path).path("instanceId").asString()).isEqualTo(id);
            assertThat(status("PUT", "/" + path)).as(id).isEqualTo(200);
            assertThat(status("DELETE", "/" + path)).as(id).isEqualTo(200);
        }
    }

    @Test
    void withoutAnIdTheHostNameIsTheId() throws Exception {
        register("'instanceId':null");

        assertThat(status("PUT", "/h")).isEqualTo(200);
        assertThat(shown("h").has("instanceId")).isFalse();
    }

    @Test
    void anOverrideDoesNotHideThatAnInstanceIsDown() throws Exception {
        register("'overriddenStatus':'OUT_OF_SERVICE'");
        assertThat(shown("i").path("status").asString()).isEqualTo("OUT_OF_SERVICE");
        assertThat(status("PUT", "/i/status?value=UP")).isEqualTo(200);
        assertThat(status("PUT", "/i/status?value=UPP")).isEqualTo(400);

        register("'status':'DOWN'");

        assertThat(shown("i").path("status").asString()).isEqualTo("DOWN");
        assertThat(stored().get(0).getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_CRITICAL);
    }

    @Test
    void anOlderRegistrationDoesNotReplaceANewerOne() throws Exception {
        register("'status':'UP','lastDirtyTimestamp':200");
        register("'status':'STARTING','lastDirtyTimestamp':100,'hostName':'old'");

        assertThat(shown("i").path("status").asString()).isEqualTo("UP");
        assertThat(shown("i").path("hostName").asString()).isEqualTo("h");
    }

    @Test
    void registeringAgainKeepsWhatAnOperatorSetThroughAnotherInterface() throws Exception {
        register("");
        UpdateInstanceRequest.Builder change = UpdateInstanceRequest.newBuilder()
                .setRef(Instances.ref(stored().get(0).getInstance()));
        node().discovery().updateInstance(change.setDraining(true).setWeight(7).build());

        register("'status':'STARTING'");
        register("'status':'UP'");

        assertThat(shown("i").path("status").asString()).isEqualTo("OUT_OF_SERVICE");
        assertThat(stored().get(0).getInstance().getWeight()).isEqualTo(7);
        node().discovery().updateInstance(change.setDraining(false).build());
        assertThat(shown("i").path("status").asString()).isEqualTo("UP");
    }

    @Test
    void concurrentMetadataUpdatesAreAllKept() throws Exception {
        register("");

        IntStream.range(0, 4)
                .mapToObj(i -> send("PUT", "apps/" + app + "/i/metadata?k" + i + "=v", "", "json"))
                .toList()
                .forEach(response -> assertThat(response.join().statusCode()).isEqualTo(200));

        assertThat(shown("i").path("metadata")).hasSize(4);
    }

    @Test
    void allFieldsAreReturnedAndZoneVersionAndSecurePortAffectRouting() throws Exception {
        register("""
                'asgName':'group','port':{'$':8080,'@enabled':'false'},'securePort':{'$':8443,'@enabled':'true'},
                'dataCenterInfo':{'name':'Amazon','metadata':{'instance-id':'i-1','availability-zone':'b'}},
                'metadata':{'zone':'a','version':1.10,'eureka.status':'mine','two_words here':'a\\nb'}""");

        JsonNode shown = shown("i");
        assertThat(shown.path("asgName").asString()).isEqualTo("group");
        assertThat(shown.path("port").path("$").asInt()).isEqualTo(8080);
        assertThat(shown.at("/dataCenterInfo/metadata/instance-id").asString()).isEqualTo("i-1");
        assertThat(shown.at("/metadata/eureka.status").asString()).isEqualTo("mine");
        assertThat(send("GET", "apps/" + app, "", "xml").join().body())
                .contains("<overriddenstatus>UNKNOWN<", "<two__words_.0020here>a\nb<");
        Instance instance = stored().get(0).getInstance();
        assertThat(List.of(instance.getZone(), instance.getVersion())).containsExactly("a", "1.10");
        assertThat(instance.getPortsList()).extracting(Port::getProtocol).containsExactly("https");
    }

    @Test
    void aLeaseMayLastLongerThanADay() throws Exception {
        register("'leaseInfo':{'durationInSecs':172800}");

        assertThat(shown("i").at("/leaseInfo/durationInSecs").asInt()).isEqualTo(172_800);
        assertThat(status("PUT", "/i")).isEqualTo(200);
    }

    @Test
    void anUnknownVirtualAddressIsAnEmptyList() {
        assertThat(send("GET", "vips/" + app, "", "json").join().body()).contains("\"application\":[]");
    }

    @Test
    void instancesThatAReleasedVersionStoredAreServedRenewedAndDeleted() throws Exception {
        storeAsReleased("old");
        storeAsReleased("new");

        JsonNode listed = read("apps/" + app).path("application").path("instance");
        assertThat(listed).hasSize(1);
        assertThat(listed.at("/0/hostName").asString()).isEqualTo("new");
        assertThat(listed.at("/0/status").asString()).isEqualTo("OUT_OF_SERVICE");
        assertThat(listed.at("/0/port/$").asInt()).isEqualTo(80);
        assertThat(listed.at("/0/dataCenterInfo/name").asString()).isEqualTo("MyOwn");
        assertThat(status("PUT", "/i?lastDirtyTimestamp=5")).isEqualTo(200);
        assertThat(status("DELETE", "/i/status")).isEqualTo(200);
        assertThat(shown("i").path("status").asString()).isEqualTo("UP");
        assertThat(status("DELETE", "/i")).isEqualTo(200);
        assertThat(stored()).isEmpty();
    }

    /** Stores an overridden instance as c3596341 did, with values that a registration may no longer have. */
    private void storeAsReleased(String host) {
        Instance.Builder instance = Instance.newBuilder()
                .setService(app.toLowerCase(Locale.ROOT))
                .setNode(host)
                .setId("i")
                .setAddress("10.0.0.1")
                .setTtlMs(90_000)
                .setDraining(true)
                .addPorts(Port.newBuilder().setName("http").setNumber(80).setProtocol("http"))
                .addChecks(Check.newBuilder()
                        .setName("eureka")
                        .setReported(ReportedCheck.getDefaultInstance())
                        .setInitial(HealthStatus.HEALTH_STATUS_PASSING))
                .putMetadata("eureka.status", "UP")
                .putMetadata("eureka.override", "OUT_OF_SERVICE")
                .putMetadata("eureka.hostName", host)
                .putMetadata("eureka.lastDirtyTimestamp", "yesterday")
                .putMetadata("eureka.dataCenter", "Basement");
        node().discovery()
                .register(RegisterRequest.newBuilder().setInstance(instance).build());
    }

    /**
     * Registers an instance.
     *
     * @param fields JSON with single quotes, which replaces the fields of a minimal registration
     */
    private void register(String fields) throws Exception {
        ObjectNode form = JSON.createObjectNode()
                .put("instanceId", "i")
                .put("hostName", "h")
                .put("app", app)
                .put("ipAddr", "10.0.0.1");
        form.putObject("dataCenterInfo").put("name", "MyOwn");
        String minimal = form.toString();
        String body = fields.isEmpty() ? minimal : minimal.replaceFirst("}$", ",") + fields.replace('\'', '"') + "}";
        HttpResponse<String> response = send("POST", "apps/" + app, "{\"instance\":" + body + "}", "json")
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    private List<InstanceState> stored() {
        return node().discovery()
                .resolve(ResolveRequest.newBuilder()
                        .setService(app.toLowerCase(Locale.ROOT))
                        .setEvery(true)
                        .build())
                .getInstancesList();
    }

    private List<JsonNode> delta() throws Exception {
        return StreamSupport.stream(
                        read("apps/delta").at("/applications/application").spliterator(), false)
                .filter(application -> application.path("name").asString().equals(app))
                .flatMap(application ->
                        StreamSupport.stream(application.path("instance").spliterator(), false))
                .toList();
    }

    private JsonNode shown(String id) throws Exception {
        return read("apps/" + app + "/" + id).path("instance");
    }

    private JsonNode read(String path) throws Exception {
        return JSON.readTree(send("GET", path, "", "json").join().body());
    }

    private int status(String method, String belowApplication) {
        return send(method, "apps/" + app + belowApplication, "", "json").join().statusCode();
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String body, String format) {
        URI uri = URI.create("http://127.0.0.1:" + node().server().clientPort() + "/eureka/" + path);
        return CLIENT.sendAsync(
                HttpRequest.newBuilder(uri)
                        .header("Accept", "application/" + format)
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }
}
