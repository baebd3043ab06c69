package dev.store.server.configuration.delivery.spring;

import static dev.store.api.v1.ConfigType.CONFIG_TYPE_JSON;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_PROPERTIES;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_TEXT;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_YAML;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.server.testing.OneNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the responses of the Spring Cloud Config adapter. */
class SpringConfigTest extends OneNode {
    private final SpringClient spring = new SpringClient(node());

    @Test
    void theMostSpecificEntryComesFirst() {
        spring.publish("spring/application.yml", CONFIG_TYPE_YAML, "a: 1");
        spring.publish("spring/application-b.yml", CONFIG_TYPE_YAML, "a: 2");
        spring.publish("spring/order.properties", CONFIG_TYPE_PROPERTIES, "a=3");
        spring.publish("spring/order.yml", CONFIG_TYPE_YAML, "a: 4");
        spring.publish("spring/order-a.json", CONFIG_TYPE_JSON, "{\"a\": 5}");
        spring.publish("spring/order-b", CONFIG_TYPE_YAML, "a: 6");

        SpringClient.Response response = spring.get("order/a,b");

        assertThat(response.sources())
                .isEqualTo("store:spring/order-b store:spring/application-b.yml store:spring/order-a.json"
                        + " store:spring/order.properties store:spring/order.yml store:spring/application.yml");
        assertThat(response.json().path("name").asString()).isEqualTo("order");
        assertThat(response.json().path("profiles").toString()).isEqualTo("[\"a\",\"b\"]");
        assertThat(response.json().path("version").asLong()).isPositive();
        assertThat(response.json().path("state").stringValue()).isEmpty();
        assertThat(spring.get("order/a/spring").sources()).startsWith("store:spring/order-a.json");
    }

    @Test
    void propertiesHaveSpringsNamesAndValues() {
        spring.publish(
                "named/flat.yml",
                CONFIG_TYPE_YAML,
                "db:\n  hosts: [a, b]\n  port: 5432\n  ratio: 1.10\n  on: true\n  none:\n  '[/x.y]': 1\n  few: []\n");

        assertThat(spring.get("flat/default/named")
                        .json()
                        .path("propertySources")
                        .path(0)
                        .path("source")
                        .toString())
                .isEqualTo("{\"db.hosts[0]\":\"a\",\"db.hosts[1]\":\"b\",\"db.port\":5432,\"db.ratio\":1.1,"
                        + "\"db[true]\":true,\"db.none\":\"\",\"db[/x.y]\":1,\"db.few\":\"\"}");
    }

    @Test
    void theEntriesDecideWhereAProfileWithADashBegins() {
        spring.publish(
                "dash/quotes.yml", CONFIG_TYPE_YAML, "a: 1\n---\nb: 2\nspring.config.activate.on-profile: eu-west");
        spring.publish("dash/quotes-us-east-1.yml", CONFIG_TYPE_YAML, "c: 3");
        spring.publish("dash/application-prod.yml", CONFIG_TYPE_YAML, "d: 4");

        assertThat(spring.get("dash/quotes-eu-west.json").body()).startsWith("{\"a\":1,\"b\":2,");
        assertThat(spring.get("dash/quotes-us-east-1.properties").body()).isEqualTo("a: 1\nc: 3\n");
        assertThat(spring.get("dash/quotes-eu-west,prod.yml").body()).contains("a: 1\n", "b: 2\n", "d: 4\n");
        assertThat(spring.get("dash/quotes-prod,eu-west.yml").body()).contains("a: 1\n", "b: 2\n", "d: 4\n");
        assertThat(spring.get("dash/quotes-ap-south.json").status()).isEqualTo(400);

        spring.publish("dash/quotes-eu.yml", CONFIG_TYPE_YAML, "e: 5");
        SpringClient.Response ambiguous = spring.get("dash/quotes-eu-west.json");
        assertThat(ambiguous.status()).isEqualTo(400);
        assertThat(ambiguous.body()).contains("quotes-eu/west or quotes/eu-west");
    }

    @Test
    void anApplicationWithADashIsNotTakenForAnother() {
        spring.publish("apps/order.yml", CONFIG_TYPE_YAML, "spring.config.import: missing.yml");
        spring.publish("apps/order-service.yml", CONFIG_TYPE_YAML, "a: 1");
        spring.publish("apps/order-service-test.yml", CONFIG_TYPE_YAML, "b: 2");
        spring.publish("apps/application-prod.yml", CONFIG_TYPE_YAML, "c: 3");

        for (int round = 0; round < 2; round++) {
            assertThat(spring.get("apps/order-service-test.yml").body()).isEqualTo("a: 1\nb: 2\n");
            assertThat(spring.get("apps/order-service-dev.yml").body()).isEqualTo("a: 1\n");
            assertThat(spring.get("apps/order-history-prod.yml").body()).isEqualTo("c: 3\n");
            spring.publish("apps/order.yml", CONFIG_TYPE_YAML, "other: " + round);
        }
    }

    @Test
    void aDocumentAppliesOnlyToItsProfiles() {
        spring.publish("docs/app.yml", CONFIG_TYPE_YAML, """
                a: all
                ---
                spring.config.activate.on-profile: prod & !(eu | us)
                a: prod
                ---
                spring.config.activate.on-profile: [eu, us]
                a: abroad
                """);

        assertThat(spring.get("app/prod/docs").sources())
                .isEqualTo("store:docs/app.yml (document #1) store:docs/app.yml (document #0)");
        assertThat(spring.get("docs/app-eu.properties").body()).contains("a: abroad\n");
        assertThat(spring.get("app/dev/docs").sources()).isEqualTo("store:docs/app.yml (document #0)");
    }

    @Test
    void allSourcesAreMergedIntoOneFileOfEachFormat() {
        spring.publish("files/application.yml", CONFIG_TYPE_YAML, "list: [1, 2, 3]\nhost: db\nnested: {x: 1}");
        spring.publish(
                "files/app-prod.yml",
                CONFIG_TYPE_YAML,
                "list: [4]\nurl: jdbc:${host:none}/${files/application.yml:nested.x}\nkeep: ${HOME}\nd: '${z:${host}}'");

        assertThat(spring.get("files/app-prod.yml").body())
                .isEqualTo("host: db\nnested:\n  x: 1\nurl: jdbc:db/1\nkeep: ${HOME}\nd: db\nlist:\n- 4\n");
        assertThat(spring.get("files/app-prod.properties").body())
                .isEqualTo("host: db\nnested.x: 1\nurl: jdbc:db/1\nkeep: ${HOME}\nd: db\nlist[0]: 4\n");
        assertThat(spring.get("files/app-prod.json?resolvePlaceholders=false").body())
                .isEqualTo("{\"host\":\"db\",\"nested\":{\"x\":1},\"url\":\"jdbc:${host:none}/1\","
                        + "\"keep\":\"${HOME}\",\"d\":\"${z:${host}}\",\"list\":[4]}");
    }

    @Test
    void aCanaryVersionGoesToTheInstancesThatItsRuleSelects() {
        spring.publish("gray/app.yml", CONFIG_TYPE_YAML, "a: old");
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setDraft(SpringClient.draft("gray/app.yml", CONFIG_TYPE_YAML, "a: new"))
                        .setRule(ConfigGrayRule.newBuilder().putLabels("zone", "b"))
                        .build());

        assertThat(spring.get("app/x/gray", "x-store-labels", "zone=b,track=1").body())
                .contains("\"a\":\"new\"");
        assertThat(spring.get("app/x/gray", "x-store-labels", "zone=a").body()).contains("\"a\":\"old\"");
        assertThat(spring.get("gray/app-x.yml").body()).isEqualTo("a: old\n");
    }

    @Test
    void missingConfigurationGetsTheConfigServersResponses() {
        assertThat(spring.get("nobody/default").sources()).isEmpty();
        assertThat(spring.get("nobody/default").status()).isEqualTo(200);
        assertThat(spring.get("app/default/no-such-label").status()).isEqualTo(404);
    }

    @Test
    void anApplicationMayHaveANameThatNoEntryCanHave() {
        spring.publish("spring/application-named.yml", CONFIG_TYPE_YAML, "a: 1");

        for (String application : List.of("my%20shop", "%C3%BC", "a:b", ".hidden", "x".repeat(200))) {
            assertThat(spring.get(application + "/named").sources())
                    .as(application)
                    .contains("spring/application-named.yml");
        }
        assertThat(spring.get("app/named/feature(_)1").status()).isEqualTo(404);
    }

    @Test
    void importsAndProfileGroupsAreFollowed() {
        spring.publish("imports/app.yml", CONFIG_TYPE_YAML, """
                spring.config.import: [db.yml, "optional:none.yml", "store:imports-shared/all.properties"]
                spring.profiles: {include: metrics, group: {prod: [pool]}}
                """);
        for (String entry : List.of("db.yml", "db-pool.yml", "app-metrics.yml", "app-prod.yml")) {
            spring.publish("imports/" + entry, CONFIG_TYPE_YAML, "a: 1");
        }
        spring.publish("imports-shared/all.properties", CONFIG_TYPE_PROPERTIES, "a=1");

        assertThat(spring.get("app/prod/imports").sources().replace("store:imports", ""))
                .isEqualTo("/db-pool.yml /app-metrics.yml /app-prod.yml -shared/all.properties /db.yml /app.yml");
    }

    @Test
    void anEncryptedValueGoesOnlyToTheClientThatDecryptsIt() {
        spring.publish("cipher/app.yml", CONFIG_TYPE_YAML, "password: '{cipher}00'");
        spring.publish("cipher/db.conf", CONFIG_TYPE_TEXT, "${password}");

        for (String path : List.of("app/x/cipher", "cipher/app-x.yml", "app/x/cipher/db.conf")) {
            assertThat(spring.get(path).status()).as(path).isEqualTo(500);
            assertThat(spring.get(path).body()).contains("the property password has a {cipher} value");
        }
        assertThat(spring.get("app/x/cipher", "Accept", SpringResponses.V2.toString())
                        .body())
                .contains("{\"value\":\"{cipher}00\",\"origin\":\"1:11\"}");
    }

    @Test
    void plainFilesAndTheLabelsOfGitAreServed() {
        spring.publish("spring/web.yml", CONFIG_TYPE_YAML, "port: 80");
        spring.publish("spring/nginx.conf", CONFIG_TYPE_TEXT, "listen ${port};");
        spring.publish("spring/nginx-prod.conf", CONFIG_TYPE_TEXT, "listen ${port} ssl;");

        assertThat(spring.get("web/dev/main/nginx.conf").body()).isEqualTo("listen 80;");
        assertThat(spring.get("web/prod/nginx.conf?useDefaultLabel").body()).isEqualTo("listen 80 ssl;");
        assertThat(spring.get("web/dev/master").sources()).contains("store:spring/web.yml");

        spring.publish("master/web.yml", CONFIG_TYPE_YAML, "port: 81");
        assertThat(spring.get("web/dev/master").sources()).isEqualTo("store:master/web.yml");
        assertThat(spring.get("web/dev/master,main").sources()).endsWith(" store:master/web.yml");
    }

    @Test
    void invalidRequestsGetAnErrorWithTheExpectedForm() {
        spring.publish("bad/app", CONFIG_TYPE_TEXT, "hello");
        spring.publish("bad/loop.yml", CONFIG_TYPE_YAML, "a: ${b}\nb: ${a}");

        assertThat(spring.get("app").body()).contains("expected: APPLICATION/PROFILE");
        assertThat(spring.get("app.yml").status()).isEqualTo(404);
        assertThat(spring.get("a/b/c/d").status()).isEqualTo(404);
        assertThat(spring.get("app/x/feature(_)1").body()).contains("feature/1").contains("expected");
        assertThat(spring.get("app/1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17").body())
                .contains("profiles: more than 16");
        assertThat(spring.get("app/x/bad").body()).contains("type of bad/app: text (expected: yaml");
        assertThat(spring.get("bad/loop-x.yml").body()).contains("leads back to itself");
        assertThat(spring.get("app/x", "x-store-labels", "zone").body()).contains("expected: NAME=VALUE");
    }

    @Test
    void aRepeatedRequestShowsEachChange() {
        spring.publish("repeat/shared.yml", CONFIG_TYPE_YAML, "host: one");
        spring.publish("repeat/app.yml", CONFIG_TYPE_YAML, "a: 1");
        spring.publish("repeat/app-prod.yml", CONFIG_TYPE_YAML, "b: '${repeat/shared.yml:host}'");
        for (int i = 0; i < 2; i++) {
            assertThat(spring.get("repeat/app-prod.properties").body()).contains("a: 1", "b: one");
        }

        spring.publish("repeat/shared.yml", CONFIG_TYPE_YAML, "host: two");
        assertThat(spring.get("repeat/app-prod.properties").body()).contains("a: 1", "b: two");

        spring.publish("repeat/app.yml", CONFIG_TYPE_YAML, "a: 2");
        spring.publish("repeat/application.yml", CONFIG_TYPE_YAML, "c: 3");
        assertThat(spring.get("repeat/app-prod.properties").body()).contains("a: 2", "b: two", "c: 3");
    }

    @Test
    void aRequestReadsOnlyTheEntriesThatAreNotCached() throws IOException {
        spring.publish("counted/app.yml", CONFIG_TYPE_YAML, "a: 1");
        spring.publish("counted/app-prod.yml", CONFIG_TYPE_YAML, "a: 2");
        long before = gets();

        for (int i = 0; i < 3; i++) {
            assertThat(spring.get("app/prod/counted").sources())
                    .isEqualTo("store:counted/app-prod.yml store:counted/app.yml");
        }

        assertThat(gets() - before).isEqualTo(2);
    }

    private long gets() throws IOException {
        try (InputStream metrics = URI.create("http://" + node().clientEndpoint() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches("store_calls_total.*method=\"Get\",service=\"store.v1.Config\".*"))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .sum();
        }
    }
}
