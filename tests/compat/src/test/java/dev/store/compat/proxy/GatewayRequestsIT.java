package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.GatewayExplainRequest;
import dev.store.harness.Ports;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a real Envoy that runs a gateway treats unusual requests, tokens and route conditions. */
@Timeout(600)
class GatewayRequestsIT {
    private static final String AUTH = "authorization";
    private static final String TO_WEB = "hosts:\n- {name: '*', route: {target: {service: web}}}\n";

    /** Conditions as a user writes them, with their meaning. Those of one list exclude each other in a match. */
    private static final List<List<Condition>> CONDITIONS = List.of(
            List.of(
                    new Condition("path: /a/b", call -> call.path.equals("/a/b")),
                    new Condition("pathPrefix: /a", call -> call.path.startsWith("/a")),
                    new Condition("path-prefix: /a/", call -> call.path.startsWith("/a/")),
                    new Condition("pathRegex: '/a/.*'", call -> call.path.startsWith("/a/")),
                    new Condition("pathRegex: '.*b'", call -> call.path.endsWith("b")),
                    new Condition("pathRegex: '/a//.*'", call -> false)),
            List.of(
                    new Condition("method: get", call -> call.method.equals("GET")),
                    new Condition("methods: [PUT, POST]", call -> !call.method.equals("GET"))),
            List.of(
                    new Condition("headers: {X-A: 01}", call -> call.header.equals("01")),
                    new Condition("headers: {x-a: True}", call -> call.header.equals("True")),
                    new Condition("headers: [{name: x-a, present: false}]", call -> call.header.isEmpty()),
                    new Condition(
                            "headers: [{name: x-a, suffix: 1}, {name: x-a, prefix: 0, invert: true}]",
                            call -> call.header.equals("1"))),
            List.of(
                    new Condition("query: {q: 1.0}", call -> call.query.equals("?q=1.0")),
                    new Condition("query: {q: ''}", call -> call.query.equals("?q=")),
                    new Condition("query: {q: a c}", call -> call.query.equals("?q=a%20c")),
                    new Condition("query: {q: {present: false}}", call -> call.query.isEmpty())));

    private static SecuredMesh mesh;
    private static RunningGateway gateway;
    private static Backend web;

    private record Call(String method, String path, String query, String header) {}

    private record Condition(String yaml, Predicate<Call> holds) {}

    @BeforeAll
    static void start() {
        mesh = new SecuredMesh("gateway-requests");
        gateway = new RunningGateway(mesh, "requests-gateway");
        web = mesh.backend();
        Stream.of("web", "inner").forEach(service -> mesh.register(SecuredMesh.instance(service, "1", web.port())));
    }

    @AfterEach
    void envoyHasRejectedNothing() {
        gateway.envoy().assertNothingRejected();
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    private static int status(String path, String... headers) {
        return gateway.get(path, headers).status();
    }

    private static <T> T oneOf(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Condition match(Random random) {
        List<List<Condition>> kinds = new ArrayList<>(CONDITIONS);
        Collections.shuffle(kinds, random);
        List<Condition> all = kinds.stream()
                .limit(1L + random.nextInt(2))
                .map(kind -> oneOf(random, kind))
                .toList();
        return new Condition(
                all.stream().map(Condition::yaml).collect(Collectors.joining(", ", "{", "}")),
                call -> all.stream().allMatch(each -> each.holds.test(call)));
    }

    @Test
    void theConditionsOfAGatewayAndOfItsTargetApplyAsTheyAreWritten() {
        long seed = Long.getLong("store.seed", 1);
        Random random = new Random(seed);
        List<Condition> outer = Stream.generate(() -> match(random)).limit(40).toList();
        List<Condition> inner = Stream.generate(() -> match(random)).limit(40).toList();
        StringBuilder hosts = new StringBuilder("hosts:\n");
        StringBuilder policy = new StringBuilder("routes:\n");
        for (int i = 0; i < outer.size(); i++) {
            hosts.append("- {name: h%d.test, route: {match: %s, target: {service: inner}}}\n"
                    .formatted(i, outer.get(i).yaml));
            policy.append("- {match: {host: h%d.test, %s, redirect: {host: elsewhere}}\n"
                    .formatted(i, inner.get(i).yaml.substring(1)));
        }
        mesh.publish("store.traffic", "inner", policy.toString());
        gateway.serve(hosts.toString());

        for (int n = 0; n < 800; n++) {
            int i = n % outer.size();
            Call call = new Call(
                    oneOf(random, List.of("GET", "POST")),
                    oneOf(random, List.of("/a", "/ab", "/a/b", "/a/c", "/b")),
                    oneOf(random, List.of("", "?q=", "?q=1", "?q=1.0", "?q=a%20c")),
                    oneOf(random, List.of("", "1", "01", "True", "true")));
            Map<String, String> headers =
                    Map.of("host", "h" + i + ".test", call.header.isEmpty() ? "x-other" : "x-a", call.header);
            assertThat(RawHttp.send(
                                    gateway.port(),
                                    call.method + " " + call.path + call.query + " HTTP/1.1",
                                    headers,
                                    new byte[0])
                            .status())
                    .as("seed %d: %s under %s and %s", seed, call, outer.get(i).yaml, inner.get(i).yaml)
                    .isEqualTo(
                            !outer.get(i).holds.test(call)
                                    ? 404
                                    : inner.get(i).holds.test(call) ? 301 : 200);
        }
    }

    @Test
    void refusedRequestsTakeNoTokensFromWiderBuckets() {
        gateway.serve("""
                hosts:
                - name: shop.test
                  rateLimits:
                  - {requests: 6, per: 24h}
                  - {requests: 5, per: 24h, byHeader: x-tenant}
                  - {requests: 2, per: 1h, byHeader: x-user}
                  routes:
                  - {match: {path: /narrow}, target: {service: web}, rateLimit: {requests: 1, per: 1h}}
                  - {target: {service: web}}
                """);

        assertThat(IntStream.range(0, 10).map(i -> status("/", "x-user", "ann", "x-tenant", "a")))
                .startsWith(200, 200, 429);
        assertThat(IntStream.range(0, 10).map(i -> status("/narrow", "x-user", "u" + i, "x-tenant", "t" + i)))
                .startsWith(200, 429);

        assertThat(status("/", "x-user", "bob", "x-tenant", "a")).isEqualTo(200);
        assertThat(gateway.get("/", "x-user", "ann", "content-type", "application/grpc")
                        .headers())
                .as("RESOURCE_EXHAUSTED")
                .containsEntry("grpc-status", "8");
    }

    @Test
    void upgradesTrailersAndRequestsWithoutAHostAreServed() throws IOException {
        gateway.serve(
                "maxRequestSize: 1KiB\n" + TO_WEB.replace("route: {", "route: {name: 🚀, retry: {attempts: 2}, "));

        assertThat(status("/", "connection", "Upgrade", "upgrade", "TLS/1.2")).isEqualTo(200);
        assertThat(gateway.exchange("GET / HTTP/1.0\r\n\r\n")).contains(" 200 ");
        String withTrailer = "x-respond: HTTP/1.1 200 OK|transfer-encoding: chunked||0|x-sum: 7||";
        assertThat(gateway.exchange("GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n" + withTrailer + "\r\n\r\n"))
                .contains("x-sum: 7");
        try (EchoStream stream = EchoStream.open(gateway.port(), "a")) {
            assertThat(stream.echoes()).isTrue();
        }
        assertThat(gateway.envoy().log()).doesNotContain("deprecated", "no configured limit", "unknown field");
    }

    @Test
    void clientsAndServicesCannotSetTheHeadersOfTheGateway() {
        gateway.serve("cors: {origins: 'https://app.test'}\n" + TO_WEB);
        String allow = "access-control-allow-origin";
        String open = "HTTP/1.1 204 OK|" + allow + ": *||";

        assertThat(gateway.get("/", "origin", "https://other.test", "x-respond", open)
                        .headers())
                .doesNotContainKey(allow);
        assertThat(gateway.get("/", "origin", "https://app.test", "x-respond", open)
                        .headers())
                .containsEntry(allow, "https://app.test");
        status("/", "X-Forwarded-Host", "forged", "forwarded", "forged", "x-record", "hops");
        gateway.serve("trustedHops: 1\n" + TO_WEB);
        status("/", "X-Forwarded-Host", "trusted", "x-record", "hops");
        assertThat(web.recorded("hops").toString()).contains("trusted").doesNotContain("forged");
    }

    @Test
    void aRedirectToHttpsLeadsToTheHttpsPort() {
        int https = Ports.free();
        gateway.serve(
                "certificate: self-signed\nhosts:\n- {name: a, route: {redirect: {https: true}}}\n",
                "protocol: https, port: " + https);

        assertThat(List.of("a:8080", "a:80", "a"))
                .map(host -> RawHttp.get(gateway.port(), host, "/x").header("location"))
                .containsExactly("https://a:" + https + "/x", "https://a/x", "https://a/x");
    }

    @Test
    void keptDoubleSlashesReachTheServiceAndSkipNoRoute() {
        gateway.serve("""
                keepDoubleSlashes: true
                hosts:
                - name: shop.test
                  routes:
                  - {matches: [{pathPrefix: /v1/admin}, {path: /key}], response: {status: 403}}
                  - {match: {pathRegex: '/a//.*'}, response: {status: 202}}
                  - {target: {service: web}}
                """);

        assertThat(gateway.get("/web/./https://x").header("path")).isEqualTo("/web/https://x");
        assertThat(gateway.explain(GatewayExplainRequest.newBuilder().setPath("/web/./https://x"))
                        .getForwardedPath())
                .isEqualTo("/web/https://x");
        Map.of("/v1//admin/x", 400, "//key?a", 400, "/key?a", 403, "/v1/admin//x", 403, "/a//b", 202)
                .forEach((path, expected) -> assertThat(List.of(
                                status(path),
                                gateway.explain(GatewayExplainRequest.newBuilder()
                                                .setPath(path))
                                        .getStatus()))
                        .as(path)
                        .containsOnly(expected));
    }

    @Test
    void aDotInAClaimIsPartOfItsNameOrLeadsIntoAnObject() throws GeneralSecurityException {
        TokenIssuer login = new TokenIssuer();
        gateway.serve("""
                jwt: login
                issuers:
                  login:
                    issuer: i
                    audience: a
                    claimHeaders: {"https://shop.test/tenant": x-a, org.id: x-b, k8s.io.pod: x-c, roles: x-d}
                    jwks: %s
                """.formatted(login.keySet()) + TO_WEB);

        status("/", "x-record", "claims", AUTH, login.bearer("""
                {"iss": "i", "aud": "a", "exp": 9999999999,
                 "https://shop.test/tenant": "1", "org": {"id": "2"}, "k8s.io": {"pod": "3"}, "roles": ["r"]}"""));

        assertThat(web.recorded("claims").get(0).headers())
                .containsAllEntriesOf(Map.of("x-a", "1", "x-b", "2", "x-c", "3", "x-d", "WyJyIl0="));
    }

    /** The old issuer stays in the proxy's filter for a grace period. */
    @Test
    void theTokensOfAReplacedIssuerAreRefusedAtOnce() throws Exception {
        String yaml = "jwt: %s\nissuers: {%s: {issuer: i, audience: a, jwks: '%s'}}\n";
        TokenIssuer old = new TokenIssuer();
        String nextKeys = new TokenIssuer().keySet();
        String token = old.bearer("i", "a", "ann", Duration.ofHours(1));
        gateway.serve(yaml.formatted("old", "old", old.keySet()) + TO_WEB);
        assertThat(status("/", AUTH, token)).isEqualTo(200);

        for (String jwt : List.of("next", "[next, none]")) {
            gateway.serve(yaml.formatted(jwt, "next", nextKeys) + TO_WEB);
            assertThat(status("/", AUTH, token)).as(jwt).isEqualTo(401);
        }
    }

    @Test
    void keysAreRefreshedAndOutlastChangesOfRoutesWhileTheirServerFails() throws Exception {
        TokenIssuer next = new TokenIssuer();
        String token = next.bearer("i", "a", "ann", Duration.ofHours(1));
        try (KeyServer keys = new KeyServer(new TokenIssuer())) {
            String yaml = "jwt: login\nissuers: {login: {issuer: i, audience: a, jwksCacheDuration: 1s, jwksUrl: '"
                    + keys.url() + "'}}\n" + TO_WEB;
            gateway.serve(yaml);
            assertThat(status("/", AUTH, token)).isEqualTo(401);
            keys.serve(next.keySet());
            gateway.envoy().await("the new key", () -> status("/", AUTH, token) == 200);

            keys.serve("down");
            mesh.publish(
                    "store.gateway",
                    "requests-gateway",
                    yaml.replace("jwt: login", "jwt: [login, none]") + "listener: {address: 127.0.0.1, port: "
                            + gateway.port() + "}");
            gateway.envoy().await("an optional token", () -> status("/") == 200);

            assertThat(status("/", AUTH, token)).isEqualTo(200);
            assertThat(gateway.explain(GatewayExplainRequest.newBuilder()
                                    .setContent(yaml.replace("audience: a", "audience: b")
                                            + "listener: {port: 1, address: '::'}"))
                            .getNotesList()
                            .toString())
                    .contains("proxies discard their keys", "accepts only IPv6");
        }
    }
}
