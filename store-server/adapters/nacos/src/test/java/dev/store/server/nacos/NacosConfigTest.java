package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.entry;
import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetReleaseRequest;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.api.v1.ConfigStage;
import dev.store.api.v1.ConfigStages;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.ConfigCalls;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests configuration over gRPC, with betas and staged releases. */
@Tag("slow")
class NacosConfigTest extends NacosNode {
    @Test
    void dubboCreatesAndUpdatesItsMappingWithAnMd5() {
        String id = "a.OrderService:1.0.0::provider:app";
        try (RpcClient client = RpcClient.connect(node())) {
            client.fails(300, "ConfigQuery", entry(id, ""));
            client.ok("ConfigPublish", entry(id, "'content':'a','casMd5':'0'"));
            client.fails(409, "ConfigPublish", entry(id, "'content':'b','casMd5':'0'"));

            // The leading zero belongs to the MD5.
            assertThat(client.query(id).path("md5").asString()).isEqualTo("0cc175b9c0f1b6a831c399e269772661");
            client.ok("ConfigPublish", entry(id, "'content':'a,b','casMd5':'0cc175b9c0f1b6a831c399e269772661'"));
            assertThat(ConfigCalls.content(node(), "g/a.OrderService@1.0.0@@provider@app"))
                    .isEqualTo("a,b");
        }
    }

    @Test
    void listenerIsToldOfCreationChangeAndDeletionInItsOwnSpelling() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.ok("ConfigBatchListen", "{'configListenContexts':[" + entry("spelled", "'tenant':'public'") + "]}");
            for (String content : List.of("一", "two")) {
                ConfigCalls.publish(node(), text("g/spelled", content));
                assertThat(client.push("ConfigChangeNotify").path("tenant").asString())
                        .isEqualTo("public");
                assertThat(client.content("spelled")).isEqualTo(content);
            }
            client.ok("ConfigRemove", entry("spelled", ""));
            client.push("ConfigChangeNotify");
            client.fails(300, "ConfigQuery", entry("spelled", ""));
            client.ok("ConfigRemove", entry("spelled", ""));

            client.ok(
                    "ConfigBatchListen",
                    "{'listen':false,'configListenContexts':[" + entry("spelled", "'tenant':'public'") + "]}");
            assertThat(receipts("spelled")).isEmpty();
        }
    }

    @Test
    void publicationKeepsTheMetadataThatItDoesNotName() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.ok(
                    "ConfigPublish",
                    entry("typed", "'content':'a: 1','additionMap':{'type':'yaml','desc':'d','appName':'pay'}"));
            client.ok(
                    "ConfigPublish",
                    entry("typed", "'content':'a: 2','additionMap':{'type':'text','config_tags':'x','tag':null}"));

            ConfigEntry stored = ConfigCalls.get(node(), "g/typed");
            assertThat(stored.getType()).isEqualTo(ConfigType.CONFIG_TYPE_YAML);
            assertThat(stored.getDescription()).isEqualTo("d");
            assertThat(stored.getLabelsMap()).isEqualTo(Map.of("app", "pay", "tags", "x"));
            client.fails(400, "ConfigPublish", entry("typed", "'content':'a: ['"));
        }
    }

    @Test
    void ciphertextKeepsItsKey() {
        String key = "k".repeat(600);
        try (RpcClient client = RpcClient.connect(node())) {
            client.ok(
                    "ConfigPublish",
                    entry(
                            "cipher-aes-db",
                            "'content':'x==','additionMap':{'type':'json','encryptedDataKey':'" + key + "'}"));
            assertThat(client.query("cipher-aes-db").path("encryptedDataKey").asString())
                    .isEqualTo(key);

            client.publish("cipher-aes-db", "plain");
            assertThat(client.query("cipher-aes-db").path("encryptedDataKey").asString())
                    .isEmpty();
        }
    }

    @Test
    void betaReachesItsAddressesUntilItIsStoppedOrPublished() {
        try (RpcClient selected = RpcClient.connect(node());
                RpcClient other = new RpcClient(node()).setUp("10.0.0.2", "{}")) {
            other.publish("beta", "old");
            selected.refresh("beta");
            String beta = entry("beta", "'content':'new','additionMap':{'betaIps':'10.0.0.1, 10.0.0.9'}");

            other.ok("ConfigPublish", beta);
            selected.push("ConfigChangeNotify");
            assertThat(selected.query("beta").path("beta").asBoolean()).isTrue();
            assertThat(other.content("beta")).isEqualTo("old");
            assertThat(http().json("GET", "v1/cs/configs?group=g&dataId=beta&beta=true")
                            .path("data")
                            .path("betaIps")
                            .asString())
                    .isEqualTo("10.0.0.1,10.0.0.9");
            assertThat(other.fails(400, "ConfigPublish", entry("beta", "'content':'t','additionMap':{'tag':'t'}")))
                    .contains("another canary");
            other.fails(400, "ConfigPublish", entry("beta", "'content':'third'"));

            http().ok("DELETE", "v1/cs/configs?group=g&dataId=beta&beta=true");
            selected.push("ConfigChangeNotify");
            assertThat(selected.content("beta")).isEqualTo("old");

            other.ok("ConfigPublish", beta);
            other.publish("beta", "new");
            assertThat(other.content("beta")).isEqualTo("new");
        }
    }

    @Test
    void contentOfAStoppedBetaCanBePublished() {
        try (RpcClient client = RpcClient.connect(node())) {
            client.publish("stopped", "old");
            client.ok("ConfigPublish", entry("stopped", "'content':'new','additionMap':{'betaIps':'10.0.0.9'}"));
            http().ok("DELETE", "v1/cs/configs?group=g&dataId=stopped&beta=true");

            client.publish("stopped", "new");

            assertThat(client.content("stopped")).isEqualTo("new");
        }
    }

    @Test
    void tagSelectsClientsByTheirLabel() {
        try (RpcClient tagged = new RpcClient(node()).setUp("10.0.0.1", "{'Vipserver-Tag':'blue'}");
                RpcClient other = RpcClient.connect(node())) {
            other.publish("tagged", "old");
            other.ok("ConfigPublish", entry("tagged", "'content':'new','additionMap':{'tag':'blue'}"));

            assertThat(List.of(tagged.content("tagged"), other.content("tagged")))
                    .containsExactly("new", "old");
            other.fails(300, "ConfigQuery", entry("tagged", "'tag':'green'"));
            other.ok("ConfigRemove", entry("tagged", "'tag':'blue'"));
            assertThat(tagged.content("tagged")).isEqualTo("old");
        }
    }

    @Test
    void stagedReleasePassesOnTheHealthOfListenersThatNeverRunAVersion() {
        try (RpcClient first = application("passing", "10.1.0.1");
                RpcClient second = application("passing", "10.1.0.2")) {
            long release = release("passing", 200);

            first.push("ConfigChangeNotify");
            assertThat(second.content("passing")).isEqualTo("old");
            assertThat(first.refresh("passing")).isEqualTo("new");
            second.push("ConfigChangeNotify");
            assertThat(second.refresh("passing")).isEqualTo("new");

            await("the release", () -> status(release).getState() == ConfigRelease.State.STATE_RELEASED);
            assertThat(receipts("passing")).hasSize(2).allSatisfy(receipt -> {
                assertThat(receipt.getRunningVersion()).isZero();
                assertThat(receipt.getReceivedVersion()).isEqualTo(receipt.getMeantVersion());
                assertThat(receipt.getHealth()).isEqualTo(ConfigHealth.CONFIG_HEALTH_HEALTHY);
                assertThat(HealthGate.isRunning(receipt)).isFalse();
            });
        }
    }

    @Test
    void stagedReleasePassesIfAListenerFetchesWithoutListeningAgain() {
        try (RpcClient python = application("fetching", "10.3.0.1")) {
            String md5 = python.query("fetching").path("md5").asString();
            long release = release("fetching", 200);

            python.push("ConfigChangeNotify");
            assertThat(python.listen("fetching", md5)).isTrue();
            assertThat(python.content("fetching")).isEqualTo("new");

            await("the release", () -> status(release).getState() == ConfigRelease.State.STATE_RELEASED);
        }
    }

    @Test
    void lastRuleCanBeRemovedButOtherEmptyContentIsRefused() {
        try (RpcClient client = RpcClient.connect(node())) {
            String type = ",'additionMap':{'type':'json'}";
            client.ok("ConfigPublish", entry("rules", "'content':'[1]'" + type));

            client.fails(400, "ConfigPublish", entry("rules", "'content':'null'" + type));
            client.ok("ConfigPublish", entry("rules", "'content':'[ ]'" + type));

            assertThat(client.content("rules")).isEqualTo("[ ]");
        }
    }

    @Test
    void stagedReleaseIsAbortedIfTheInstanceOfAListenerFails() {
        try (RpcClient client = application("failing", "10.2.0.1")) {
            long release = release("failing", 60_000);
            client.push("ConfigChangeNotify");
            client.refresh("failing");

            client.register("failing", "'ip':'10.2.0.1','port':80,'healthy':false");

            await("the abort", () -> status(release).getState() == ConfigRelease.State.STATE_ABORTED);
            assertThat(status(release).getStatus()).contains("failing/10.2.0.1 was healthy");
            client.push("ConfigChangeNotify");
            assertThat(client.content("failing")).isEqualTo("old");
        }
    }

    @Test
    void listenerWithoutAnInstanceCannotPassAStage() {
        try (RpcClient client = new RpcClient(node()).setUp("10.3.0.1", "{}")) {
            client.publish("unjudged", "old");
            client.refresh("unjudged");

            long release = release("unjudged", 0);

            await("the status", () -> status(release).getStatus().startsWith("no instance subscribes"));
            assertThat(client.content("unjudged")).isEqualTo("old");
        }
    }

    private RpcClient application(String name, String address) {
        RpcClient client = new RpcClient(node()).setUp(address, "{'AppName':'" + name + "'}");
        client.publish(name, "old");
        client.refresh(name);
        client.register(name, "'ip':'" + address + "','port':80");
        return client;
    }

    private long release(String name, long soakMs) {
        await("the feature level", () -> node().server().replica().featureLevel() >= 15);
        ConfigStages.Builder stages = ConfigStages.newBuilder()
                .addStages(ConfigStage.newBuilder().setInstances(1))
                .addStages(ConfigStage.newBuilder().setPercent(100))
                .setSoakMs(soakMs);
        return config(node())
                .apply(ConfigApplyRequest.newBuilder()
                        .addDrafts(text("g/" + name, "new"))
                        .setRelease(ConfigReleaseStep.newBuilder().setSteps(1).setStages(stages))
                        .build())
                .getRelease();
    }

    private ConfigRelease status(long release) {
        return config(node())
                .getRelease(ConfigGetReleaseRequest.newBuilder().setId(release).build())
                .getRelease();
    }

    private List<ConfigReceipt> receipts(String name) {
        return config(node())
                .receipts(ConfigReceiptsRequest.newBuilder()
                        .setKey(key("g/" + name))
                        .build())
                .getReceiptsList();
    }
}
