package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.configuration.ConfigModule;
import dev.store.server.testing.Fuzz;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes traffic policies: each is either rejected with a reason or usable by all routers. */
class PolicyParserFuzzTest {
    private static final List<String> SAMPLES = List.of("""
            timeout: 500ms
            retry: {attempts: 3, on: [unavailable, 5xx], per-try-timeout: 0.1s}
            subsets: {stable: {version: 1.0, tags: a}, canary: {metadata: {x: y}}}
            routes:
              - name: one
                matches: [{path-regex: "/a{2}[b-z]+", methods: get, hosts: ["*.example.com"]}, {query: {q: 1}}]
                targets: [{subset: stable, weight: 95}, {subset: canary, weight: 5%}]
                rewrite: {host: other}
              - match: {headers: [{name: x, prefix: y, invert: true}]}
                redirect: {path: /b, status: 308}
            """, """
            balancing: consistent-hash
            hashHeader: x-user
            breaker: {maxRequests: 10}
            ejection: {time: 1m}
            fault: {delay: 1s, delayPercent: 1}
            failoverZones: [a, b]
            slowStart: 30s
            """, """
            tls: {mode: mutual}
            healthPaths: [/health]
            authorization: {mode: observe, allow: [{from: [shop, "spiffe://a/*"], methods: POST, paths: [/a/*, /é]}]}
            route: {target: {port: admin, tls: {serverName: a.test, ca: /ca.pem}}, idleTimeout: 1m}
            """);

    @Test
    void policiesAreRejectedWithAReasonOrUsableByAllRouters() {
        PolicyParser parser = new PolicyParser(ConfigModule.trees());
        Fuzz.damage(SAMPLES, text -> {
            try {
                TrafficPolicy policy = parser.readDraft(
                        "payments", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(text), note -> {});
                assertThat(TrafficPolicy.parseFrom(policy.toByteString())).isEqualTo(policy);
                assertThat(new RouteMatching(policy).steps(() -> "/aab")).hasSizeLessThanOrEqualTo(2);
            } catch (StoreException e) {
                assertThat(e).hasMessageContaining("expected: ");
            }
        });
    }
}
