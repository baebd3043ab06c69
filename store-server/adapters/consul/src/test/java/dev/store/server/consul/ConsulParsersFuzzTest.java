package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.HttpData;
import dev.store.api.v1.Instance;
import dev.store.server.consul.catalog.CatalogCheck;
import dev.store.server.consul.catalog.ConsulRegistrar;
import dev.store.server.consul.catalog.InstanceEdit;
import dev.store.server.consul.filter.FilterParser;
import dev.store.server.consul.filter.FilterType;
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.CheckTranslator;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.GoDuration;
import dev.store.server.testing.Fuzz;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Fuzzes the parsers of the Consul API. Any input must be accepted, or rejected with a message that says why. */
class ConsulParsersFuzzTest {
    private static final FilterType TYPE = FilterType.HEALTH.with(FilterType.STRING, "Status");
    private static final JsonNode OBJECT = ConsulJson.read(HttpData.ofUtf8(
            "{\"Service\":{\"Tags\":[\"a\",\"b\"],\"Port\":80,\"Meta\":{\"zone\":\"x\"}},\"Status\":\"passing\"}"));

    @Test
    void filtersAreAcceptedOrRejected() {
        Fuzz.damage(
                List.of(
                        "Service.Meta.zone == \"x\" and (\"a\" in Service.Tags or not Service.Port != 80)",
                        "Service.Tags contains `a` and Status matches \"^pass.*\" and Service.Meta[\"zone\"] is not empty",
                        "\"/Service/Port\" == 80 or a not in Service.Tags and Status not matches (x+x+)+y"),
                text -> {
                    try {
                        new FilterParser(text, TYPE).parse().test(OBJECT);
                    } catch (ConsulException e) {
                        assertThat(e.status()).isEqualTo(400);
                        assertThat(e.text())
                                .startsWith("Failed to create boolean expression")
                                .doesNotContain("\n");
                    }
                });
    }

    @Test
    void registrationsAreAcceptedOrRejected() {
        Fuzz.damage(
                List.of(
                        "{\"ID\":\"a\",\"Name\":\"web\",\"Tags\":[\"x\",null],\"Port\":80,\"Meta\":{\"a\":\"b\"},\"Weights\":{\"Passing\":2},"
                                + "\"Checks\":[{\"HTTP\":\"http://localhost:81/a?b\",\"Interval\":\"10s\"},{\"TTL\":\"1m30s\"}]}",
                        "{\"Name\":\"web\",\"Address\":\"http://a_b:80/\",\"TaggedAddresses\":{\"lan_ipv6\":{\"Address\":\"::1\"}},"
                                + "\"Check\":{\"HTTP\":\"https://u:p%20@a_b/ä?b#c\",\"Header\":{\"a\":[\"b\"]}}}",
                        "{\"name\":\"web\",\"check\":{\"tcp\":\"[::1]:80\",\"deregister_critical_service_after\":\"2m\"}}",
                        "{\"Name\":\"web\",\"Check\":{\"GRPC\":\"127.0.0.1:80/x\",\"Timeout\":5000000000,\"Status\":\"passing\"}}"),
                text -> {
                    try {
                        JsonNode service = ConsulJson.read(HttpData.ofUtf8(text));
                        Instance instance = ServiceDefinitionTranslator.ofAgent(service, "127.0.0.1");
                        CheckTranslator.ofService(service, instance);
                        assertThat(instance.getService()).isNotEmpty();
                    } catch (ConsulException e) {
                        assertThat(e.status()).isEqualTo(400);
                    }
                });
    }

    @Test
    void catalogChecksAreAcceptedOrRejected() {
        Fuzz.damage(
                List.of("{\"Checks\":[{\"Name\":\"a\",\"Status\":\"passing\",\"Definition\":{\"HTTP\":\"http://a/\","
                        + "\"Interval\":\"10s\",\"TTL\":5,\"Header\":{\"a\":[\"b\"]},\"TLSSkipVerify\":true}}]}"),
                text -> {
                    try {
                        InstanceEdit edit =
                                InstanceEdit.replacing(ConsulRegistrar.recordOf(CatalogNode.ofHost("h")), List.of());
                        CatalogCheck.all(ConsulJson.read(HttpData.ofUtf8(text)), "h", "")
                                .forEach(check -> check.addTo(edit));
                    } catch (ConsulException e) {
                        assertThat(e.status()).isEqualTo(400);
                    }
                });
    }

    @Test
    void parametersAreAcceptedOrRejected() {
        Fuzz.damage(List.of("recurse&index=12&wait=1m30s&tag=a%20b&tag=c+d&cas=18446744073709551615"), text -> {
            try {
                ConsulQueryParams params = new ConsulQueryParams(text);
                assertThat(params.index()).isNotNegative();
                Duration wait = params.duration("wait");
                assertThat(wait == null || !wait.isNegative()).isTrue();
                params.unsigned("cas");
            } catch (ConsulException e) {
                assertThat(e.status()).isEqualTo(400);
            }
        });
    }

    @Test
    void eachFilterOperatorMatches() {
        for (String fitting : List.of(
                "Service.Meta.zone == \"x\"",
                "Service.Meta.none != x",
                "\"a\" in Service.Tags and b in Service.Tags and c not in Service.Tags",
                "Service.Tags contains b",
                "Service.Port == 80",
                "Status matches `^pass`",
                "Status not matches `^crit`",
                "Service.Meta[\"none\"] is empty",
                "Service.Tags is not empty",
                "Service.Port == 81 or not (Status == critical) and Status == passing")) {
            assertThat(new FilterParser(fitting, TYPE).parse().test(OBJECT))
                    .as(fitting)
                    .isTrue();
            assertThat(new FilterParser("not (" + fitting + ")", TYPE).parse().test(OBJECT))
                    .as(fitting)
                    .isFalse();
        }
    }

    @Test
    void anExpressionThatWouldTakeAllMemoryIsRefused() {
        assertThatThrownBy(() -> new FilterParser("Status matches `((a{1000}){1000}){10}`", TYPE).parse())
                .hasMessageContaining("regular expression");
    }

    @Test
    void durationsUseGoSyntax() {
        assertThat(GoDuration.parse("1m30s")).isEqualTo(Duration.ofSeconds(90));
        assertThat(GoDuration.parse("120000ms")).isEqualTo(Duration.ofMinutes(2));
        assertThat(GoDuration.parse("1.5h")).isEqualTo(Duration.ofMinutes(90));
        assertThat(List.of("", "1", "-1s", "s", "1s ", "1 s", "1d", "9999999999h"))
                .allSatisfy(wrong -> assertThat(GoDuration.parse(wrong)).isNull());
        assertThat(GoDuration.format(Duration.ofSeconds(15))).isEqualTo("15s");
        assertThat(GoDuration.format(Duration.ofMinutes(90))).isEqualTo("1h30m0s");
    }
}
