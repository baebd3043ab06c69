package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests applications through Eureka's REST API. */
class EurekaTest extends OneNode {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String app;

    @BeforeEach
    void nameApplication() {
        app = name().toUpperCase(Locale.ROOT);
    }

    private HttpResponse<String> send(String method, String path, String body, String accept) {
        try {
            return client.send(
                    HttpRequest.newBuilder(URI.create(
                                    "http://127.0.0.1:" + node().server().clientPort() + "/eureka/" + path))
                            .header("Accept", accept)
                            .method(method, BodyPublishers.ofString(body))
                            .build(),
                    BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private int status(String method, String path) {
        return send(method, path, "", "*/*").statusCode();
    }

    private JsonNode get(String path) {
        HttpResponse<String> response = send("GET", path, "", "application/json");
        try {
            return response.statusCode() == 200 ? JSON.readTree(response.body()) : JSON.nullNode();
        } catch (JacksonException e) {
            throw new AssertionError(response.body(), e);
        }
    }

    private void register(String status) {
        String form = """
                {"instance": {"instanceId": "host:1", "hostName": "host", "app": "%s", "ipAddr": "10.0.0.1",
                 "status": "%s", "overriddenStatus": null, "port": {"$": 8080, "@enabled": "true"},
                 "securePort": {"$": "443", "@enabled": "false"}, "countryId": 1, "homePageUrl": null,
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
                 "leaseInfo": {"renewalIntervalInSecs": 5, "durationInSecs": 15}, "metadata": {"zone": "a"},
                 "vipAddress": "vip-%s", "lastDirtyTimestamp": "100"}}""".formatted(app, status, app);
        assertThat(send("POST", "apps/" + app, form, "*/*").statusCode()).isEqualTo(204);
    }

    private InstanceState known() {
        return node().discovery()
                .resolve(ResolveRequest.newBuilder()
                        .setService(app.toLowerCase(Locale.ROOT))
                        .setEvery(true)
                        .build())
                .getInstances(0);
    }

    @Test
    void anInstanceRegistersRenewsAndCancels() {
        assertThat(status("PUT", "apps/" + app + "/host:1")).isEqualTo(404);

        register("UP");

        assertThat(known().getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
        assertThat(known().getInstance().getPorts(0).getNumber()).isEqualTo(8080);
        assertThat(known().getInstance().getTtlMs()).isEqualTo(15_000);
        assertThat(status("PUT", "apps/" + app + "/host:1?status=UP&lastDirtyTimestamp=100"))
                .isEqualTo(200);
        assertThat(status("PUT", "apps/" + app + "/host:1?status=UP&lastDirtyTimestamp=101"))
                .isEqualTo(404);
        JsonNode shown = get("apps/" + app + "/host:1").path("instance");
        assertThat(shown.path("metadata")).hasSize(1);
        assertThat(shown.path("leaseInfo").path("renewalIntervalInSecs").asInt())
                .isEqualTo(5);
        assertThat(get("vips/vip-" + app).path("applications").path("application"))
                .hasSize(1);
        assertThat(get("instances/host:1").path("instance").path("hostName").asString())
                .isEqualTo("host");
        assertThat(status("DELETE", "apps/" + app + "/host:1")).isEqualTo(200);
        assertThat(status("DELETE", "apps/" + app + "/host:1")).isEqualTo(404);
        assertThat(status("GET", "apps/" + app)).isEqualTo(404);
    }

    @Test
    void aStatusOverrideStaysUntilItIsRemoved() {
        register("UP");

        assertThat(status("PUT", "apps/" + app + "/host:1/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        register("UP");

        assertThat(known().getInstance().getDraining()).isTrue();
        assertThat(get("apps/" + app + "/host:1")
                        .path("instance")
                        .path("status")
                        .asString())
                .isEqualTo("OUT_OF_SERVICE");
        assertThat(status("DELETE", "apps/" + app + "/host:1/status")).isEqualTo(200);
        assertThat(known().getInstance().getDraining()).isFalse();
        assertThat(status("PUT", "apps/" + app + "/host:1/metadata?a=b")).isEqualTo(200);
        assertThat(known().getInstance().getMetadataOrThrow("a")).isEqualTo("b");
        register("DOWN");
        assertThat(known().getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_CRITICAL);
    }

    @Test
    void instancesOfOtherInterfacesAreInTheDeltaAndTheList() {
        get("apps/delta");
        node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService(name())
                                .setNode("n")
                                .setId("i")
                                .setAddress("10.0.0.2")
                                .addPorts(Port.newBuilder().setNumber(81)))
                        .build());

        TestCluster.await(
                "the delta has the application",
                () -> get("apps/delta").toString().contains("\"" + app + "\""));
        JsonNode all = get("apps/").path("applications");
        assertThat(all.toString()).contains("\"n:i\"", "{\"$\":81,\"@enabled\":\"true\"}");
        assertThat(all.path("apps__hashcode").asString())
                .isEqualTo(get("apps/delta")
                        .path("applications")
                        .path("apps__hashcode")
                        .asString())
                .contains("UP_");
        assertThat(send("GET", "v2/apps", "", "application/xml").body())
                .startsWith("<applications><versions__delta>")
                .contains("<port enabled=\"true\">81</port>", "<name>" + app + "</name>");
    }

    @Test
    void invalidInputGetsAOneLineError() {
        String entity = "<!DOCTYPE a [<!ENTITY x SYSTEM \"file:///etc/hostname\">]><instance><app>&x;</app></instance>";
        for (String form : List.of(
                "",
                "{}",
                "[]",
                "{\"instance\":null}",
                "{\"instance\":{\"instanceId\":[1]}}",
                "{\"instance\":{\"instanceId\":\"a\",\"hostName\":null}}",
                "[".repeat(5_000),
                "<instance>",
                "<a>".repeat(100),
                entity)) {
            HttpResponse<String> response = send("POST", "apps/" + app, form, "*/*");
            assertThat(response.statusCode()).as(form).isEqualTo(400);
            assertThat(response.body()).isNotEmpty().doesNotContain("\n", "Exception", "\tat ");
        }
        assertThat(status("GET", "none")).isEqualTo(404);
        assertThat(status("PATCH", "apps/" + app)).isEqualTo(405);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"gzip|true", "deflate, GZIP;q=0.5|true", "gzip;q=0|false", "identity|false"})
    void aListIsCompressedForAClientThatAcceptsIt(String accepted, boolean compressed) throws Exception {
        for (int id = 0; id < 5; id++) {
            node().discovery()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService(app.toLowerCase(Locale.ROOT))
                                    .setNode("host")
                                    .setId("i" + id)
                                    .setAddress("10.0.0.1")
                                    .addPorts(Port.newBuilder().setNumber(80 + id)))
                            .build());
        }

        HttpResponse<byte[]> response = client.send(
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + node().server().clientPort() + "/eureka/apps/" + app))
                        .header("Accept", "application/json")
                        .header("Accept-Encoding", accepted)
                        .build(),
                BodyHandlers.ofByteArray());

        assertThat(response.headers().firstValue("Content-Encoding"))
                .isEqualTo(compressed ? Optional.of("gzip") : Optional.empty());
        InputStream body = new ByteArrayInputStream(response.body());
        JsonNode list = JSON.readTree(compressed ? new GZIPInputStream(body) : body);
        assertThat(list).isEqualTo(get("apps/" + app));
        assertThat(list.path("application").path("instance")).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"apps", "apps/APP", "vips/vip-APP"})
    void aListThatWasReadBeforeHasEachChange(String route) {
        String path = route.replace("APP", app);
        register("STARTING");
        assertThat(get(path).toString()).contains("vip-" + app);

        assertThat(status("PUT", "apps/" + app + "/host:1/metadata?mark=new-" + app))
                .isEqualTo(200);
        assertThat(get(path).toString()).contains("new-" + app);

        assertThat(status("DELETE", "apps/" + app + "/host:1")).isEqualTo(200);
        assertThat(get(path).toString()).doesNotContain("vip-" + app);
    }

    @Test
    void theListOfAVirtualAddressFollowsTheRegistrations() {
        assertThat(hostsWithVip("vips/Shared-" + app)).isEmpty();

        registerWithVips(app, "a", "x,Shared-" + app, "");
        registerWithVips(app + "-2", "b", "Shared-" + app, "Secure-" + app);
        assertThat(hostsWithVip("vips/Shared-" + app)).containsExactly("a", "b");
        assertThat(hostsWithVip("vips/shared-" + app)).isEmpty();
        assertThat(hostsWithVip("svips/Secure-" + app)).containsExactly("b");

        registerWithVips(app, "a", "x", "");
        assertThat(hostsWithVip("vips/Shared-" + app)).containsExactly("b");

        assertThat(status("PUT", "apps/" + app + "-2/b/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        assertThat(get("vips/Shared-" + app).findValuesAsString("status")).containsExactly("OUT_OF_SERVICE");

        assertThat(status("DELETE", "apps/" + app + "-2/b")).isEqualTo(200);
        assertThat(hostsWithVip("vips/Shared-" + app)).isEmpty();
    }

    private void registerWithVips(String application, String host, String vips, String secureVips) {
        String form = """
                {"instance": {"instanceId": "%s", "hostName": "%1$s", "app": "%s", "ipAddr": "10.0.0.1", "status": "UP",
                 "dataCenterInfo": {"name": "MyOwn"}, "vipAddress": "%s", "secureVipAddress": "%s"}}""".formatted(host, application, vips, secureVips);
        assertThat(send("POST", "apps/" + application, form, "*/*").statusCode())
                .isEqualTo(204);
    }

    private List<String> hostsWithVip(String path) {
        return get(path).findValuesAsString("hostName");
    }
}
