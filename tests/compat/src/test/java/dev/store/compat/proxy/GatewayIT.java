package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.harness.Ports;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests each feature of a gateway with requests to one real Envoy, which is never restarted. */
@Timeout(600)
class GatewayIT {
    private static final String NAME = "features-gateway";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String AUTH = "authorization";
    private static final String XFF = "x-forwarded-for";
    private static final String ALLOWED_ORIGIN = "access-control-allow-origin";
    private static final String TO_WEB = "hosts:\n- {name: shop.test, route: {target: {service: web}}}\n";
    private static final String ROUTES = """
            hosts:
            - names: [shop.test, "*.shop.test"]
              cors: {origins: "https://app.test"}
              routes:
              - {match: {pathPrefix: /bank}, namespace: gateway-bank, target: {service: web}, rewrite: {path: /v1}}
              - {match: {path: /old}, redirect: {path: /new, status: 302}}
              - {match: {pathPrefix: /admin}, response: {status: 403, body: '{"off": "100% é"}', contentType: application/json}}
              - {match: {pathPrefix: /orders, methods: [GET]}, target: {service: orders}}
              - {match: {pathPrefix: /web}, target: {service: web}, maxRequestSize: 10B}
            - {name: eu.shop.test, route: {target: {service: orders}}}
            - {name: "*", route: {response: {status: 421}}}
            """;

    private static SecuredMesh mesh;
    private static RunningGateway gateway;
    private static Backend web;
    private static Backend orders;
    private static Backend canary;
    private static Backend bank;
    private static TokenIssuer login;
    private static X509Bundle general;
    private static X509Bundle wildcard;

    @BeforeAll
    static void start() throws GeneralSecurityException {
        mesh = new SecuredMesh("gateway-shop");
        general = issue("general", "shop.test", "marker");
        wildcard = issue("wildcard", "*.bank.test");
        issue("renewed", "shop.test", "marker");
        gateway = new RunningGateway(mesh, NAME);
        login = new TokenIssuer();
        web = backend(mesh, "web", "1");
        orders = backend(mesh, "orders", "1");
        canary = backend(mesh, "orders", "2");
        bank = backend(new SecuredMesh("gateway-bank"), "web", "1");
        mesh.publish("store.traffic", "orders", """
                subsets: {stable: {version: 1}, canary: {version: 2}}
                routes: [{match: {headers: {x-canary: yes}}, target: {subset: canary}}, {target: {subset: stable}}]
                """);
    }

    @AfterEach
    void envoyHasRejectedNothing() {
        gateway.envoy().assertNothingRejected();
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    private static Backend backend(SecuredMesh namespace, String service, String version) {
        Backend backend = mesh.backend();
        namespace.register(SecuredMesh.instance(service, version, backend.port()));
        return backend;
    }

    private static X509Bundle issue(String name, String... hosts) {
        return mesh.cluster().ca().issue(mesh.cluster().certificates().resolve(NAME), name, hosts);
    }

    private static Certificate presented(int port, String serverName) {
        try (SSLSocket socket = gateway.connect(port, serverName)) {
            return socket.getSession().getPeerCertificates()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The port of the instance that responds, or else the status. */
    private static int reached(String host, String path, String... headers) {
        RawHttp.Head response = RawHttp.get(gateway.port(), host, path, headers);
        return response.status() == 200 ? Integer.parseInt(response.header("instance")) : response.status();
    }

    private static int status(String path, String... headers) {
        return gateway.get(path, headers).status();
    }

    private static List<Integer> threeTimes(String path, String... headers) {
        return IntStream.range(0, 3).mapToObj(i -> status(path, headers)).toList();
    }

    private static String requireLogin() {
        return "jwt: login\nissuers: {login: {issuer: login.test, audience: shop, claimHeaders: {sub: x-user}, jwks: "
                + login.keySet() + "}}\n";
    }

    private static String token(String user) throws GeneralSecurityException {
        return login.bearer("login.test", "shop", user, HOUR);
    }

    @Test
    void theServerNameSelectsTheCertificateAndHttpIsRedirected() {
        int https = Ports.free();
        int http = Ports.free();
        gateway.serve("""
                certificate: general
                hosts:
                - {name: "*.bank.test", certificate: wildcard, route: {target: {service: web}}}
                - {name: try.test, certificate: self-signed, route: {target: {service: web}}}
                - {names: [shop.test, "*"], route: {target: {service: web}}}
                """, "protocol: https, port: " + https, "redirectToHttps: true, port: " + http);

        assertThat(presented(https, "shop.test")).isEqualTo(general.getCertificate());
        assertThat(presented(https, "eu.bank.test")).isEqualTo(wildcard.getCertificate());
        assertThat(presented(https, "unknown.test")).isEqualTo(general.getCertificate());
        assertThatThrownBy(() -> presented(https, "try.test")).hasMessageContaining("PKIX path building failed");
        RawHttp.Head redirect = RawHttp.get(http, "shop.test:" + http, "/pay?a=1");
        assertThat(redirect.status()).isEqualTo(308);
        assertThat(redirect.header("location")).isEqualTo("https://shop.test:" + https + "/pay?a=1");
    }

    @Test
    void aRenewedCertificateIsPresentedAndOpenConnectionsStay() throws Exception {
        int https = Ports.free();
        gateway.serve("certificate: renewed\n" + TO_WEB, "protocol: https, port: " + https);
        try (SSLSocket open = gateway.connect(https, "shop.test")) {
            Certificate renewed = issue("renewed", "shop.test", "marker").getCertificate();

            gateway.envoy()
                    .await(
                            "the renewed certificate",
                            () -> presented(https, "shop.test").equals(renewed));

            open.getOutputStream().write("GET / HTTP/1.1\r\nhost: shop.test\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(RawHttp.read(RawHttp.reader(open)).headers())
                    .containsKey("instance")
                    .doesNotContainKey("connection");
        }
    }

    @Test
    void hostsAndPathsLeadToServicesNamespacesAndFixedResponses() throws IOException {
        gateway.serve(ROUTES);

        assertThat(reached("shop.test", "/web")).isEqualTo(web.port());
        assertThat(reached("US.shop.test:80", "/orders")).isEqualTo(orders.port());
        assertThat(reached("shop.test", "/orders", "x-canary", "yes")).isEqualTo(canary.port());
        assertThat(reached("eu.shop.test", "/web")).isEqualTo(orders.port());
        assertThat(reached("shop.test", "/bank/a")).isEqualTo(bank.port());
        assertThat(reached("shop.test", "/other")).isEqualTo(404);
        assertThat(reached("web", "/web")).isEqualTo(421);
        assertThat(gateway.get("/bank/a?b").header("path")).isEqualTo("/v1/a?b");
        assertThat(gateway.get("/old").header("location")).isEqualTo("http://shop.test/new");
        assertThat(gateway.exchange("GET /admin HTTP/1.0\r\nhost: shop.test\r\n\r\n"))
                .contains(" 403 ", "content-type: application/json")
                .endsWith("{\"off\": \"100% é\"}");
    }

    @Test
    void pathsAreNormalizedBeforeTheyAreMatched() {
        gateway.serve(ROUTES);

        assertThat(List.of(
                        "//admin",
                        "/web/..;/admin",
                        "/web/../admin",
                        "/%61dmin",
                        "/web/%2e%2e/admin",
                        "/web\\..\\admin"))
                .allSatisfy(path -> assertThat(status(path)).isEqualTo(403));
        assertThat(List.of("/web/..%2fadmin", "/web/..%5Cadmin", "/web/..%3B/admin", "/web/%2e%2e;a=b/admin"))
                .allSatisfy(path -> assertThat(status(path)).isEqualTo(400));
        assertThat(gateway.get("/web//a/./b;c?d=%2f/..;").header("path")).isEqualTo("/web/a/b;c?d=%2f/..;");

        gateway.serve("allowEscapedSlashes: true\n" + TO_WEB);
        assertThat(gateway.get("/a%2Fb").header("path")).isEqualTo("/a%2Fb");
    }

    @Test
    void explainPredictsWhatEnvoyDoesWithRandomRequests() {
        gateway.serve(ROUTES);
        long seed = Long.getLong("store.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            String method = pick(random, "GET", "GET", "POST", "OPTIONS");
            String host = pick(random, "shop.test", "SHOP.test.", "a.b.shop.test:8", "eu.shop.test", "myshop.test");
            String path = pick(random, "", "", "/", "/web/..", "/.")
                    + pick(random, "/bank", "/old", "/%61dmin", "/orders", "/web", "/")
                    + pick(random, "", "", "s", "/", "//a", "/a%2fb", "/..;/b", "/%2e.;/b", ";v=1", "?q=%2f");
            Map<String, String> headers = new TreeMap<>(Map.of("host", host, "x-canary", pick(random, "yes", "no")));
            if (random.nextBoolean()) {
                headers.put("origin", pick(random, "https://app.test", "https://other.test"));
                headers.put("access-control-request-method", pick(random, "GET", "PUT"));
            }
            byte[] body = new byte[random.nextInt(15)];

            GatewayExplainResponse said = gateway.explain(GatewayExplainRequest.newBuilder()
                    .setMethod(method)
                    .setPath(path)
                    .putAllHeaders(headers)
                    .putHeaders("content-length", "" + body.length));
            RawHttp.Head done = RawHttp.send(gateway.port(), method + " " + path + " HTTP/1.1", headers, body);

            assertThat(outcome(said))
                    .as("seed %d: %s %s %s", seed, method, path, headers)
                    .isEqualTo(outcome(done));
        }
    }

    private static String outcome(GatewayExplainResponse said) {
        return said.getStatus() != 0
                ? "status " + said.getStatus()
                : said.getDestinations(0).getInstances(0).replaceAll(".*:", "") + said.getForwardedPath();
    }

    private static String outcome(RawHttp.Head done) {
        return done.header("instance").isEmpty()
                ? "status " + done.status()
                : done.header("instance") + done.header("path").replaceAll("\\?.*", "");
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void aTokenNeedsTheRightKeyIssuerAudienceAndTime() throws GeneralSecurityException {
        gateway.serve(requireLogin() + """
                hosts:
                - name: shop.test
                  routes:
                  - {match: {path: /open}, jwt: none, target: {service: web}}
                  - {match: {path: /optional}, jwt: [login, none], target: {service: web}}
                  - {match: {path: /fixed}, response: {body: secret}}
                  - {target: {service: web}}
                """);
        String expired = login.bearer("login.test", "shop", "ann", HOUR.negated());

        assertThat(status("/", AUTH, token("ann"), "x-user", "root", "x-record", "valid"))
                .isEqualTo(200);
        assertThat(web.recorded("valid").get(0).headers())
                .containsEntry("x-user", "ann")
                .doesNotContainKey(AUTH);
        assertThat(status("/", AUTH, token("ann").replace("Bearer", "bearer"))).isEqualTo(200);
        assertThat(status("/")).isEqualTo(401);
        assertThat(status("/fixed")).isEqualTo(401);
        assertThat(status("/", "connection", "upgrade", "upgrade", "websocket")).isEqualTo(401);
        assertThat(status("/", AUTH, expired)).isEqualTo(401);
        assertThat(status("/", AUTH, login.bearer("other.test", "shop", "ann", HOUR)))
                .isEqualTo(401);
        assertThat(status("/", AUTH, login.bearer("login.test", "other", "ann", HOUR)))
                .isEqualTo(403);
        assertThat(status("/", AUTH, new TokenIssuer().bearer("login.test", "shop", "ann", HOUR)))
                .isEqualTo(401);
        assertThat(status("/optional")).isEqualTo(200);
        assertThat(status("/optional", AUTH, expired)).isEqualTo(401);
        assertThat(status("/open", "x-user", "root", "x_user", "root", "x-record", "open"))
                .isEqualTo(200);
        assertThat(web.recorded("open").get(0).headers()).doesNotContainValue("root");
    }

    @Test
    void aStoredPolicyKeepsRoutingButCannotChangeAClaimHeader() throws GeneralSecurityException {
        gateway.serve(TO_WEB);
        mesh.publish("store.traffic", "blog", """
                route: {target: {service: web}, requestHeaders: {set: {X-User: root, x-a: b}, add: {x_user: root}, remove: x-user}}
                """);
        gateway.serve(requireLogin() + TO_WEB.replace("web", "blog"));

        status("/", AUTH, token("ann"), "x-record", "claim");
        assertThat(web.recorded("claim").get(0).headers())
                .containsEntry("x-user", "ann")
                .containsEntry("x-a", "b")
                .doesNotContainValue("root");
    }

    @Test
    void keysAreFetchedOverTlsAndAnUnreachableIssuerAffectsOnlyItsOwnTokens() throws Exception {
        TestCa ca = mesh.cluster().ca();
        HttpsServer keys = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        keys.setHttpsConfigurator(new HttpsConfigurator(ca.context(ca.issue(mesh.directory(), "login"))));
        keys.createContext("/keys", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(login.keySet().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        // With the default single thread, one unfinished handshake blocks all other connections.
        keys.setExecutor(task -> new Thread(task, "keys").start());
        keys.start();
        try {
            String pem = Files.readString(mesh.cluster().certificates().resolve("ca.pem"));
            gateway.serve("""
                    jwt: [login, untrusted]
                    issuers:
                      untrusted: {issuer: untrusted.test, audience: shop, jwksUrl: "https://127.0.0.1:%1$d/keys"}
                      login:
                        issuer: login.test
                        audience: shop
                        forwardToken: true
                        jwksUrl: https://127.0.0.1:%1$d/keys
                        jwksCa: |
                    %2$s
                    """.formatted(keys.getAddress().getPort(), pem.indent(6)) + TO_WEB);
            String token = token("ann");

            gateway.envoy().await("the keys", () -> status("/", AUTH, token, "x-record", "fetched") == 200);
            assertThat(web.recorded("fetched").get(0).header(AUTH)).isEqualTo(token);
            assertThat(status("/", AUTH, login.bearer("untrusted.test", "shop", "ann", HOUR)))
                    .isEqualTo(401);
        } finally {
            keys.stop(0);
        }
    }

    @Test
    void onlyListedOriginsGetCorsHeadersAndAPreflightNeedsNoToken() throws GeneralSecurityException {
        gateway.serve(requireLogin() + """
                cors: {origins: ["https://*.app.test"], methods: [GET], credentials: true, maxAge: 10m}
                hosts:
                - name: shop.test
                  routes:
                  - {match: {path: /fixed}, response: {body: ok}}
                  - {match: {path: /off}, cors: {}, target: {service: web}}
                  - {match: {path: /any}, cors: {origins: "*"}, target: {service: web}}
                  - {match: {methods: [GET]}, target: {service: web}}
                """);
        String origin = "https://eu.app.test";
        String other = origin + ".other.test";

        for (String path : List.of("/", "/fixed")) {
            assertThat(preflight(path, origin).status()).isEqualTo(200);
            assertThat(preflight(path, origin).headers())
                    .containsEntry(ALLOWED_ORIGIN, origin)
                    .containsEntry("access-control-allow-methods", "GET")
                    .containsEntry("access-control-allow-credentials", "true")
                    .containsEntry("access-control-max-age", "600");
            assertThat(preflight(path, other).headers()).doesNotContainKeys(ALLOWED_ORIGIN, "instance");
            assertThat(gateway.get(path, "origin", origin, AUTH, token("ann")).headers())
                    .containsEntry(ALLOWED_ORIGIN, origin)
                    .containsEntry("vary", "origin");
            assertThat(gateway.get(path, "origin", other, AUTH, token("ann")).headers())
                    .doesNotContainKey(ALLOWED_ORIGIN);
        }
        assertThat(gateway.get("/", "origin", origin).headers()).containsKeys(ALLOWED_ORIGIN, "www-authenticate");
        assertThat(preflight("/off", origin).headers()).doesNotContainKey(ALLOWED_ORIGIN);
        assertThat(preflight("/any", other).header(ALLOWED_ORIGIN)).isEqualTo(other);
    }

    private static RawHttp.Head preflight(String path, String origin) {
        Map<String, String> headers =
                Map.of("host", "shop.test", "origin", origin, "access-control-request-method", "GET");
        return RawHttp.send(gateway.port(), "OPTIONS " + path + " HTTP/1.1", headers, new byte[0]);
    }

    @Test
    void theClientAddressIsTakenFromTrustedHopsOnly() {
        List<String> clients = List.of("127.0.0.1", "192.0.2.2", "192.0.2.1");
        for (int hops = 0; hops < clients.size(); hops++) {
            gateway.serve("trustedHops: " + hops + "\n" + TO_WEB);

            status("/", XFF, "192.0.2.1,192.0.2.2", "x-forwarded-proto", "https", "x-record", "hops" + hops);

            assertThat(web.recorded("hops" + hops).get(0).headers())
                    .containsEntry("x-envoy-external-address", clients.get(hops))
                    .containsEntry("x-forwarded-proto", hops == 0 ? "http" : "https")
                    .hasEntrySatisfying(XFF, chain -> assertThat(chain).matches("192.0.2.1,192.0.2.2,[^,]+"));
        }
    }

    @Test
    void bucketsAreKeptPerRouteHeaderValueAndClientAddress() throws GeneralSecurityException {
        String limits = requireLogin() + """
                trustedHops: 1
                hosts:
                - name: shop.test
                  jwt: [login, none]
                  routes:
                  - {match: {path: /a}, target: {service: web}, rateLimit: {requests: 2, per: 24h}}
                  - {match: {path: /b}, response: {body: ok}, rateLimit: {requests: 1, per: 24h, burst: 2}}
                  - {match: {path: /key}, target: {service: web}, rateLimit: {requests: 2, per: 24h, byHeader: X-Key}}
                  - {match: {path: /user}, target: {service: web}, rateLimit: {requests: 2, per: 24h, byHeader: x-user}}
                  - {match: {path: /ip}, target: {service: web}, rateLimit: {requests: 2, per: 24h, byClientAddress: true}}
                  - {match: {path: /refill}, target: {service: web}, rateLimit: {requests: 1, per: 500ms}}
                  - {target: {service: web}}
                """;
        gateway.serve(limits);

        assertThat(List.of(
                        threeTimes("/a"),
                        threeTimes("/b"),
                        threeTimes("/key"),
                        threeTimes("/key", "x-key", "1"),
                        threeTimes("/key", "x-key", "2"),
                        threeTimes("/user", AUTH, token("ann")),
                        threeTimes("/user", AUTH, token("bob")),
                        threeTimes("/ip", XFF, "192.0.2.1"),
                        threeTimes("/ip", XFF, "192.0.2.2")))
                .containsOnly(List.of(200, 200, 429));
        assertThat(status("/ip", XFF, "192.0.2.9,192.0.2.1")).isEqualTo(429);
        assertThat(threeTimes("/free")).containsOnly(200);
        gateway.envoy().await("an empty bucket", () -> status("/refill") == 429);
        gateway.envoy().await("a new token", () -> status("/refill") == 200);
        mesh.publish("store.traffic", "web", "route: {responseHeaders: {set: {x-changed: yes}}}");
        gateway.envoy().await("new routes", () -> gateway.get("/free").headers().containsKey("x-changed"));
        assertThat(status("/a")).as("new routes refill no bucket").isEqualTo(429);
        gateway.change(limits.replace("  routes:\n", "  routes:\n  - {match: {path: /new}, response: {status: 201}}\n")
                .replace("hosts:\n", "hosts:\n- {name: new.test, route: {response: {body: ok}}}\n"));
        gateway.envoy().await("the new route", () -> status("/new") == 201);
        assertThat(status("/a")).as("a new position refills no bucket").isEqualTo(429);
    }

    @Test
    void aThousandRoutesShareTheLimitsOfTheirHosts() throws GeneralSecurityException {
        StringBuilder yaml = new StringBuilder(requireLogin() + "maxRequestSize: 1MiB\ncors: {origins: '*'}\nhosts:\n");
        for (int host = 0; host < 20; host++) {
            yaml.append("- name: h%d\n  rateLimit: {requests: 2, per: 24h}\n  routes:\n".formatted(host));
            for (int route = 0; route < 50; route++) {
                yaml.append("  - {match: {path: /%d}, target: {service: orders}, rateLimit: {requests: 9}}\n"
                        .formatted(route));
            }
        }
        gateway.serve(yaml.toString());
        String token = token("ann");

        assertThat(List.of("/0", "/49", "/25"))
                .map(path -> reached("h19", path, AUTH, token))
                .containsExactly(orders.port(), orders.port(), 429);
        assertThat(reached("h0", "/0", AUTH, token)).isEqualTo(orders.port());
    }

    @Test
    void largeRequestsAreRefusedAndIdleOnesTimeOut() throws IOException {
        gateway.serve("""
                maxRequestSize: 1KiB
                hosts:
                - name: shop.test
                  routes:
                  - {match: {path: /upload}, maxRequestSize: 1MiB, target: {service: web}}
                  - {match: {path: /quick}, idleTimeout: 200ms, target: {service: web}}
                  - {target: {service: web}}
                """);

        assertThat(post("/", 1_024)).isEqualTo(200);
        assertThat(post("/", 1_025)).isEqualTo(413);
        assertThat(post("/upload", 1 << 20)).isEqualTo(200);
        assertThat(gateway.exchange("POST / HTTP/1.1\r\nhost: shop.test\r\nconnection: close\r\n"
                        + "transfer-encoding: chunked\r\n\r\n401\r\n" + "x".repeat(0x401) + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(status("/quick", "x-wait-seconds", "60")).isEqualTo(504);

        gateway.serve("connectionIdleTimeout: 500ms\n" + TO_WEB);
        assertThat(gateway.exchange("")).as("Envoy closes the connection").isEmpty();
    }

    private static int post(String path, int bytes) {
        return RawHttp.send(gateway.port(), "POST " + path + " HTTP/1.1", Map.of("host", "shop.test"), new byte[bytes])
                .status();
    }
}
