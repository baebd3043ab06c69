package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficTls;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.server.configuration.ConfigModule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing and validation of traffic policies. */
class PolicyParserTest {
    private static final PolicyParser PARSER = new PolicyParser(ConfigModule.trees());

    private static TrafficPolicy read(String yaml) {
        return PARSER.read("payments", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(yaml));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    tls: {names: [a]}                     | tls.mode: is missing (expected: permissive or mutual)
                    tls: {mode: simple}                   | tls.mode: "simple" (expected: permissive, mutual
                    tls: {mode: mutual, names: ["a b"]}   | tls.names[0]: "a b" (expected: a name in a certificate
                    tls: {mode: mutual, names: [a, a]}    | tls.names[1]: "a" appears twice
                    """)
    void invalidTlsSettingsAreRejected(String yaml, String reason) {
        assertThatThrownBy(() -> read(yaml)).hasMessageContaining(reason);
    }

    @Test
    void encryptionMayBeWrittenAsIstioDoes() {
        assertThat(read("tls: {mode: STRICT, name: spiffe://example.com/payments}")
                        .getTls())
                .isEqualTo(TrafficTls.newBuilder()
                        .setMode(Encryption.ENCRYPTION_MUTUAL)
                        .addNames("spiffe://example.com/payments")
                        .build());
    }

    @Test
    void aPolicyIsReadAsPeopleWriteIt() {
        TrafficPolicy policy = read("""
                service: payments
                timeout: 500ms
                retry: {attempts: 3, on: [unavailable, 503], per-try-timeout: 0.2s}
                balancing: least-requests
                subsets:
                  stable: {version: 1.10}
                  canary: {version: 2}
                routes:
                  - name: testers
                    match:
                      headers: {x-canary: true}
                    target: {subset: canary}
                    timeout: 0
                  - targets:
                      - {subset: stable, weight: 95}
                      - {subset: canary, weight: 5%}
                """);

        assertThat(policy)
                .isEqualTo(TrafficPolicy.newBuilder()
                        .setService("payments")
                        .setRules(TrafficRules.newBuilder()
                                .setTimeoutMs(500)
                                .setRetry(TrafficRetry.newBuilder()
                                        .setAttempts(3)
                                        .addOn("unavailable")
                                        .addOn("503")
                                        .setPerTryTimeoutMs(200)))
                        .setBalancing(Balancing.BALANCING_LEAST_REQUESTS)
                        .addSubsets(TrafficSubset.newBuilder().setName("stable").setVersion("1.10"))
                        .addSubsets(TrafficSubset.newBuilder().setName("canary").setVersion("2"))
                        .addRoutes(TrafficRoute.newBuilder()
                                .setName("testers")
                                .addMatches(TrafficMatch.newBuilder()
                                        .addHeaders(TrafficValueMatch.newBuilder()
                                                .setName("x-canary")
                                                .setExact("true")))
                                .addTargets(TrafficTarget.newBuilder().setSubset("canary"))
                                .setRules(TrafficRules.newBuilder().setTimeoutMs(0)))
                        .addRoutes(TrafficRoute.newBuilder()
                                .addTargets(TrafficTarget.newBuilder()
                                        .setSubset("stable")
                                        .setWeight(95))
                                .addTargets(TrafficTarget.newBuilder()
                                        .setSubset("canary")
                                        .setWeight(5)))
                        .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{retrys: 3} | retrys: no such field (expected: … did you mean retry?)",
                "{timeout: 500} | timeout: \"500\" has no unit (expected: a duration such as 500ms, 2s or 1m)",
                "{timeout: 5 parsecs} | timeout: \"5 parsecs\" (expected: a duration such as 500ms, 2s or 1m)",
                "{service: other} | service: other (expected: payments, the name of its entry)",
                "{retry: {on: 503}} | retry.attempts: 0 (expected: 1 to 10)",
                "{retry: {attempts: 2, on: unavailabel}} | retry.on[0]: \"unavailabel\" (expected: … did you mean unavailable?)",
                "{routes: [{targets: [{subset: v2}]}]} | routes[0].targets[0].subset: \"v2\" (expected:"
                        + " a name defined under subsets, but the policy defines none)",
                "{routes: [{targets: [{service: a, weight: 90}, {service: b, weight: 5}]}]} | routes[0].targets: the weights add up to 95 (expected: 100)",
                "{routes: [{targets: [{service: a, weight: 100}, {service: b}]}]} |"
                        + " routes[0].targets[1].weight: is missing (expected: a weight of 0 to 100 for each target)",
                "{routes: [{targets: [{service: a, weight: 120}]}]} | routes[0].targets[0].weight: 120 (expected: 0 to 100)",
                "{routes: [{match: {path: pay}}]} | routes[0].matches[0].path: \"pay\" (expected: a path"
                        + " that starts with / and has no query)",
                "{routes: [{match: {pathRegex: '/a('}}]} | routes[0].matches[0].pathRegex: \"/a(\":"
                        + " missing closing ) (expected: an RE2 regular expression)",
                "{routes: [{}, {match: {path: /pay}}]} | routes[1]: is unreachable, because the earlier"
                        + " route routes[0] matches all its calls (expected: the narrower route first)",
                "{routes: [{match: {headers: {name: x, exact: y}}}]} | routes[0].matches[0].headers: the"
                        + " key name is ambiguous here (expected: a list, each item with a dash: - name: x)",
                "{routes: [{requestHeaders: {set: {Host: a}}}]} | routes[0].requestHeaders.set: \"Host\" (expected: … rewrite.host changes the host)",
                "{routes: [{redirect: {host: 'https://a'}}]} | routes[0].redirect.host: \"https://a\" (expected: a host such as … api:8080)",
                "{routes: [{rewrite: {host: a/b}}]} | routes[0].rewrite.host: \"a/b\" (expected: a host such as … api:8080)",
                "{routes: [{redirect: {path: /a b}}]} | routes[0].redirect.path: \"/a b\" (expected: %20 for a space)",
                "{balancing: round-robbin} | balancing: \"round-robbin\" (expected: … did you mean round-robin?)",
                "{timeout: 1s, timeout_ms: 2s} | timeout: appears twice (expected: once)",
                "[] | a list (expected: fields such as routes, timeout, balancing)"
            })
    void anErrorNamesItsPositionAndTheExpectedValue(String yaml, String message) {
        String[] parts = message.split("…", 2);

        assertThatThrownBy(() -> read(yaml))
                .isInstanceOf(StoreException.class)
                .hasMessageStartingWith("traffic policy of payments: " + parts[0])
                .hasMessageEndingWith(parts[parts.length - 1])
                .extracting(failure -> ((StoreException) failure).code())
                .isEqualTo(ErrorCode.SCHEMA_VIOLATED);
    }
}
