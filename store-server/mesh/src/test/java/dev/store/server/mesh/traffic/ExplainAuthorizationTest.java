package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.server.testing.OneNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the validation and explanation of authorization rules, target ports and target TLS. */
class ExplainAuthorizationTest extends OneNode {
    private static final String RULES = """
            tls: {mode: mutual}
            healthPaths: [/health]
            authorization:
              allow:
                - {from: [shop], methods: [POST], paths: [/pay/*]}
                - {from: ["spiffe://bank/*"]}
            """;

    private TrafficExplainResponse explain(String policy, String from, String method, String path) {
        return TrafficGrpc.newBlockingStub(node().channel())
                .explain(TrafficExplainRequest.newBuilder()
                        .setService(name())
                        .setPolicy(policy)
                        .setFrom(from)
                        .setMethod(method)
                        .setPath(path)
                        .build());
    }

    private void register(String id, String... ports) {
        Instance.Builder instance =
                Instance.newBuilder().setService(name()).setNode("n").setId(id).setAddress("127.0.0.1");
        for (int i = 0; i < ports.length; i++) {
            instance.addPortsBuilder().setName(ports[i]).setNumber(8080 + i);
        }
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder().setInstance(instance).build());
    }

    @ParameterizedTest
    @CsvSource({
        "shop, POST, /pay/1?x=y, allow[0]",
        "shop, GET, /pay/1, ''",
        "shop, POST, /pay/../admin, ''",
        "spiffe://bank/audit, GET, /, allow[1]",
        "spiffe://banker/audit, GET, /, ''",
        "'', POST, /pay/1, ''",
        "'', GET, /health, healthPaths"
    })
    void theDecisionNamesItsRule(String from, String method, String path, String rule) {
        TrafficExplainResponse response = explain(RULES, from, method, path);

        assertThat(response.getAuthorization().getRule()).isEqualTo(rule);
        assertThat(response.getAuthorization().getAllowed()).isEqualTo(!rule.isEmpty());
        assertThat(response.getAuthorization().getEnforced()).isTrue();
        assertThat(response.getDestinations(0).getAuthorization()).isEqualTo(response.getAuthorization());
    }

    @Test
    void anotherServiceDecidesOnTheRewrittenPath() {
        String other = name() + "-other";
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(other))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(RULES)))
                        .build());

        TrafficExplainResponse response = explain(
                "route: {match: {pathPrefix: /v1}, rewrite: {path: /}, target: {service: " + other + "}}",
                "shop",
                "POST",
                "/v1/pay/1");

        assertThat(response.hasAuthorization()).isFalse();
        assertThat(response.getDestinations(0).getAuthorization().getReason()).isEqualTo("shop may call POST /pay/1");
    }

    @Test
    void permissiveCallersHaveNoIdentityUntilAllInstancesOfferTlsOrRulesAreEnforced() {
        String permissive = RULES.replace("mutual", "permissive").replace("  allow:", "  mode: observe\n  allow:");
        register("a", "https");
        assertThat(explain(permissive, "shop", "POST", "/pay/1")
                        .getAuthorization()
                        .getAllowed())
                .isTrue();

        register("b", "http");
        assertThat(explain(permissive.replace("observe", "enforce"), "shop", "POST", "/pay/1")
                        .getAuthorization()
                        .getAllowed())
                .isTrue();
        assertThat(explain(permissive, "shop", "POST", "/pay/1")
                        .getAuthorization()
                        .getReason())
                .isEqualTo("the caller has no certificate");
    }

    @Test
    void aRuleWithPathsAllowsNoTcpConnection() {
        register("a", "tcp");

        assertThat(explain(RULES, "shop", "POST", "/pay/1").getAuthorization().getAllowed())
                .isFalse();
        assertThat(explain(RULES, "spiffe://bank/audit", "", "/")
                        .getAuthorization()
                        .getAllowed())
                .isTrue();
    }

    @Test
    void aDestinationHasItsPortAndTlsAndOnlyTheInstancesWithThatPort() {
        register("a", "http", "admin");
        register("b", "http");

        TrafficDestination destination = explain(
                        "route: {target: {port: admin, tls: {serverName: a.test}}}", "", "", "/")
                .getDestinations(0);

        assertThat(destination.getPort()).isEqualTo("admin");
        assertThat(destination.getTls().getServerName()).isEqualTo("a.test");
        assertThat(destination.getTls().getCa()).isEqualTo("system");
        assertThat(destination.getInstancesList()).containsExactly("n/a at 127.0.0.1:8081");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls: {mode: mutual}, authorization: {allow: [{paths: [/a]}]} | authorization.allow[0].from",
                "tls: {mode: mutual}, authorization: {allow: [{from: [sh*]}]} | authorization.allow[0].from[0]",
                "tls: {mode: mutual}, authorization: {allow: [{from: [a], paths: [/*/b]}]} | allow[0].paths[0]",
                "tls: {mode: mutual}, authorization: {allow: [{from: [a], paths: []}]} | allow[0].paths",
                "tls: {mode: mutual}, authorization: {allow: [{from: [a], methods: null}]} | allow[0].methods",
                "tls: {mode: mutual}, authorization: {mode: obsreve} | authorization.mode",
                "tls: {mode: mutual}, authorization: null | authorization",
                "authorization: {allow: [{from: [a]}]} | no identity without TLS",
                "healthPaths: [/*] | healthPaths[0]",
                "route: {target: {port: a/b}} | targets[0].port",
                "route: {target: {tls: {ca: ca.pem}}} | targets[0].tls.ca",
                "route: {target: {service: store+admin}} | targets[0].service",
                "route: {mirror: {service: store+otlp}} | mirror.service"
            })
    void anInvalidFieldIsRefusedWithItsPosition(String fields, String message) {
        assertThatThrownBy(() -> explain("{" + fields + "}", "", "", "/")).hasMessageContaining(message);
    }
}
