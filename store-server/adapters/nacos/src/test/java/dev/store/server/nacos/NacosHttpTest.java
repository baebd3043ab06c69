package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.hosts;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.server.testing.ConfigCalls;
import dev.store.server.testing.DiscoveryCalls;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the HTTP API. */
@Tag("slow")
class NacosHttpTest extends NacosNode {
    @Test
    void instanceLivesByItsBeats() {
        String instance = "?serviceName=G%40%40beating&ip=10.0.0.1&port=80";
        assertThat(http().json("PUT", "v1/ns/instance/beat" + instance)
                        .path("code")
                        .asInt())
                .isEqualTo(20_404);

        String metadata =
                "preserved.heart.beat.interval=500,preserved.heart.beat.timeout=2000,preserved.ip.delete.timeout=3000";
        assertThat(http().send("POST", "v1/ns/instance" + instance, "healthy=false&metadata=" + metadata)
                        .body())
                .isEqualTo("ok");
        JsonNode beat = http().json("PUT", "v1/ns/instance/beat" + instance);

        assertThat(List.of(
                        beat.path("code").asInt(),
                        beat.path("clientBeatInterval").asInt()))
                .containsExactly(10_200, 500);
        String healthy = "v1/ns/instance/list?serviceName=beating&groupName=G&healthyOnly=true";
        assertThat(hosts(http().json("GET", healthy))).containsExactly("10.0.0.1:80");
        await(
                "the expiry",
                () -> DiscoveryCalls.only(DiscoveryCalls.every(node(), "G@@beating"))
                                .getStatus()
                        == HealthStatus.HEALTH_STATUS_CRITICAL);
    }

    @Test
    void beatThatDescribesItsInstanceRegistersIt() {
        String beat = "beat="
                + URLEncoder.encode(
                        "{\"ip\":\"10.0.0.1\",\"port\":80,\"cluster\":\"c\",\"weight\":2}", StandardCharsets.UTF_8);

        assertThat(http().send("PUT", "v1/ns/instance/beat?serviceName=described", beat)
                        .body())
                .contains("10200");

        Instance stored =
                DiscoveryCalls.only(DiscoveryCalls.resolve(node(), "described")).getInstance();
        assertThat(List.of(stored.getId(), stored.getWeight(), stored.getTtlMs()))
                .isEqualTo(List.of("80#c", 200, 15_000L));
    }

    @Test
    void eachVersionHasItsOwnFormOfResults() {
        String instance = "?namespaceId=Dev_1&serviceName=versions&ip=10.0.0.1&port=80&ephemeral=false";
        JsonNode unknown = http().json("GET", "v1/ns/instance/list" + instance);
        assertThat(unknown.path("name").asString()).isEqualTo("DEFAULT_GROUP@@versions");
        assertThat(hosts(unknown)).isEmpty();

        assertThat(http().json("POST", "v2/ns/instance" + instance).path("data").asString())
                .isEqualTo("ok");
        http().ok("PUT", "v2/ns/instance" + instance + "&weight=2.5");

        assertThat(http().json("GET", "v1/ns/instance" + instance)
                        .path("weight")
                        .asDouble())
                .isEqualTo(2.5);
        assertThat(hosts(http().json("GET", "v2/ns/instance/list" + instance).path("data")))
                .hasSize(1);
        assertThat(http().json("GET", "v3/client/ns/instance/list" + instance)
                        .path("data")
                        .path(0)
                        .path("ephemeral")
                        .asBoolean())
                .isFalse();
        assertThat(http().json("GET", "v1/ns/service/list?namespaceId=dev")
                        .path("doms")
                        .toString())
                .isEqualTo("[\"versions\"]");
        http().ok("DELETE", "v3/client/ns/instance" + instance);
        assertThat(http().json("POST", "v3/client/ns/instance" + instance + "&heartBeat=true")
                        .path("code")
                        .asInt())
                .isEqualTo(21_003);
    }

    @Test
    void entryIsPublishedReadAndDeleted() {
        String entry = "?group=g&dataId=" + URLEncoder.encode("订单:1", StandardCharsets.UTF_8);
        assertThat(http().send("GET", "v1/cs/configs" + entry, "").statusCode()).isEqualTo(404);

        assertThat(http().send("POST", "v1/cs/configs" + entry, "content=a%3D1;b+c&type=properties")
                        .body())
                .isEqualTo("true");

        HttpResponse<String> read = http().send("GET", "v1/cs/configs" + entry, "");
        assertThat(read.body()).isEqualTo("a=1;b c");
        assertThat(read.headers().firstValue("Config-Type")).contains("properties");
        assertThat(http().json("GET", "v2/cs/config" + entry).path("data").asString())
                .isEqualTo("a=1;b c");
        assertThat(http().json("GET", "v3/client/cs/config" + entry)
                        .path("data")
                        .path("content")
                        .asString())
                .isEqualTo("a=1;b c");
        assertThat(http().json("GET", "v1/cs/configs" + entry + "&show=all")
                        .path("dataId")
                        .asString())
                .isEqualTo("订单:1");
        http().ok("DELETE", "v2/cs/config" + entry);
        assertThat(http().ok("GET", "v1/cs/configs" + entry + "&show=all")).isEmpty();
    }

    @Test
    void contentInTheQueryMayHaveSeveralLines() {
        http().ok("POST", "v1/cs/configs?group=g&dataId=lines&content=a%3D1%0D%0A%09b%3D2");

        assertThat(http().ok("GET", "v1/cs/configs?group=g&dataId=lines")).isEqualTo("a=1\r\n\tb=2");
    }

    @Test
    void searchPagesThroughMatchingEntries() {
        for (String name : List.of("a:1.yaml", "a:2.yaml", "a:3.json")) {
            http().ok("POST", "v1/cs/configs?tenant=search&group=g&content=x&dataId=" + name);
        }

        JsonNode page =
                http().json("GET", "v1/cs/configs?search=blur&tenant=search&dataId=a*.yaml&group=&pageNo=2&pageSize=1");

        assertThat(page.path("totalCount").asInt()).isEqualTo(2);
        assertThat(page.path("pageItems").findValuesAsString("dataId")).containsExactly("a:2.yaml");
    }

    @Test
    void longPollEndsAtAChangeOrShortlyBeforeItsTimeout() {
        String form = "Listening-Configs=polled%02g%02%02public%01";
        String path = "v1/cs/configs/listener";
        assertThat(http().send("POST", path, form, "Long-Pulling-Timeout", "600")
                        .body())
                .isEmpty();

        CompletableFuture<HttpResponse<String>> poll =
                http().start("POST", path, form, "Long-Pulling-Timeout", "30000");
        await("the poll", () -> RawMetrics.of(node()).contains("store_nacos_long_polls 1.0"));
        ConfigCalls.publish(node(), ConfigCalls.text("g/polled", "x"));

        assertThat(poll.join().body()).isEqualTo("polled%02g%02public%01");
        assertThat(http().send("POST", path, form, "Long-Pulling-Timeout", "30000")
                        .body())
                .isEqualTo("polled%02g%02public%01");
        await("the end of the listeners", () -> RawMetrics.of(node()).contains("store_config_subscribers 0.0"));
    }

    @Test
    void whatIsNotSupportedIsNeverReportedAsMissing() {
        for (String path :
                List.of("v3/admin/cs/config/list", "v1/ns/service?serviceName=s", "v1/cs/configs?export=true")) {
            assertThat(http().send("GET", path, "").statusCode()).as(path).isEqualTo(501);
        }
        assertThat(http().send("POST", "v1/cs/configs?group=g&dataId=bytes", "content=%ff")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void loginSucceedsWhileAccessControlIsOff() {
        JsonNode login = http().json("POST", "v1/auth/users/login?username=nacos&password=nacos");

        assertThat(http().json(
                                "GET",
                                "v1/ns/service/list?accessToken="
                                        + login.path("accessToken").asString())
                        .has("count"))
                .isTrue();
    }
}
