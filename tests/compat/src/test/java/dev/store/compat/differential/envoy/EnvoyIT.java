package dev.store.compat.differential.envoy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Port;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsClientKind;
import dev.store.compat.differential.FuzzSettings;
import dev.store.compat.proxy.Backend;
import dev.store.compat.proxy.RawHttp;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import io.grpc.StatusRuntimeException;
import io.netty.pkitesting.CertificateBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends requests through the real Envoy, which Store configures. Each test has a namespace and a proxy of its own. */
class EnvoyIT {
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final String VERSIONS = "subsets: {stable: {version: 1}, canary: {version: 2}}\n";

    private static Cluster cluster;
    private Mesh mesh;

    @BeforeAll
    static void start() {
        // The https instance of one test is self-signed. ProxySafetyIT tests the verification.
        cluster = Cluster.start(1, Map.of("tls.instance-ca", "none"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createNamespace() {
        mesh = new Mesh(cluster, "mesh-" + NAMESPACES.incrementAndGet());
    }

    @AfterEach
    void stopProxies() {
        mesh.close();
    }

    @Test
    void explainEnvoyAndTheJavaClientAgreeOnRandomPoliciesAndRequests() throws IOException {
        try (RoutingProperty property = new RoutingProperty(mesh, cluster.endpoints(), FuzzSettings.seed())) {
            for (int round = 0; round < FuzzSettings.count(8, 100); round++) {
                property.round(round, FuzzSettings.count(60, 100));
            }
            System.out.println("seed " + FuzzSettings.seed() + ": " + property.counts());
            assertThat(property.counts()).containsKeys("through one policy", "through two policies");
        }
    }

    @Test
    void envoyAcceptsEveryRegularExpressionThatStoreAccepts() throws IOException {
        Envoy envoy = mesh.envoy();
        RandomTraffic random = new RandomTraffic(FuzzSettings.seed());
        List<String> regexes = new ArrayList<>(
                List.of("/files(/[a-z0-9]{1,64}){1,20}", "\\pL{1000}", "/u/\\pL{1,255}", "(a{31}){32}"));
        Stream.generate(random::regex).limit(FuzzSettings.count(40, 600)).forEach(regexes::add);
        List<String> accepted = new ArrayList<>();
        for (String regex : regexes) {
            String match = random.oneOf(
                    List.of("pathRegex: '%s'", "headers: [{name: a, regex: '%s'}]", "query: [{name: a, regex: '%s'}]"));
            try {
                mesh.publish("reports", "routes: [{match: {" + match.replace("%s", regex) + "}, timeout: 5s}]");
                accepted.add(regex);
                mesh.sync(envoy);
                envoy.assertNothingRejected();
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("routes[0].matches[0]");
            }
        }
        System.out.println("seed " + FuzzSettings.seed() + ": accepted " + accepted.size() + " of " + regexes.size()
                + " expressions");
        assertThat(accepted).startsWith("/u/\\pL{1,255}", "(a{31}){32}");
    }

    @Test
    void envoyAcceptsEveryInstanceThatStoreAccepts() throws IOException {
        Backend orders = mesh.backend("orders", "1");
        List<String> addresses = List.of(
                "[::1]",
                "::1",
                "0:0:0:0:0:0:0:1",
                "[0:0:0:0:0:0:0:1]",
                "::1%lo",
                "[::1%lo]",
                "127.0.0.01",
                "127.0.0.010",
                "127.0.0.256",
                "[::ffff:127.0.0.1]",
                "::FFFF:7F00:1",
                "[127.0.0.1]",
                "127.0.0.1:8080",
                "[::1]:80",
                "localhost",
                ":",
                "[]",
                "::00001");
        RandomTraffic random = new RandomTraffic(FuzzSettings.seed());
        for (int i = 0; i < FuzzSettings.count(addresses.size(), 300); i++) {
            String address = addresses.get(i % addresses.size());
            String service = random.oneOf(
                    List.of("odd", "Odd", "odd:1", "odd.", ":", ".", "@", "outbound", "server:odd", "a:b:c"));
            assertThat(mesh.registerInCatalog("node-" + i, address, service, orders.port()))
                    .as(address)
                    .isEqualTo(200);
            mesh.register(Mesh.instance(service, "v" + i, 1 + i)
                    .setWeight(random.oneOf(List.of(0, 1, Limits.INSTANCE_WEIGHT)))
                    .setZone(random.oneOf(List.of("", "a", "b")))
                    .addPorts(Port.newBuilder()
                            .setName(random.oneOf(List.of("grpc", "grpcs", "https", "x")))
                            .setNumber(65_535)));
        }
        assertThat(mesh.registerInCatalog("mapped", "[::ffff:127.0.0.1]", "mapped", orders.port()))
                .isEqualTo(200);
        mesh.publish("odd", "{balancing: consistent-hash, hashHeader: a}");
        Envoy envoy = mesh.envoy(XdsBootstrapRequest.newBuilder().setZone("a"), text -> text);
        mesh.sync(envoy);
        envoy.assertNothingRejected();
        assertThat(envoy.reached("orders", "/")).isEqualTo(orders.port());
        assertThat(envoy.reached("mapped", "/")).isEqualTo(orders.port());
    }

    @Test
    void servicesShareAHostByPathAndEachNameReachesItsOwnService() throws IOException {
        Map<String, Integer> ports = new TreeMap<>();
        Stream.of("orders", "payments", "Payments", "pay:v2", "pay:8080")
                .forEach(name -> ports.put(name, mesh.backend(name, "1").port()));
        mesh.publish("orders", "routes: [{match: {hosts: [api.shop.test], pathPrefix: /orders}}]");
        mesh.publish("payments", "routes: [{match: {hosts: [api.shop.test], pathPrefix: /pay}}]");
        mesh.publish("front", "routes: [{match: {pathPrefix: /pay}, target: {service: payments}}]");
        Envoy envoy = mesh.envoy();
        mesh.sync(envoy);

        ports.forEach(
                (name, port) -> assertThat(envoy.reached(name, "/")).as(name).isEqualTo(port));
        assertThat(envoy.reached("api.shop.test", "/orders/1")).isEqualTo(ports.get("orders"));
        assertThat(envoy.reached("api.shop.test.", "/pay/1")).isEqualTo(ports.get("payments"));
        assertThat(envoy.reached("api.shop.test", "/internal/x")).isEqualTo(404);
        assertThat(envoy.reached("api.shop.test", "/orders/../internal/x")).isEqualTo(404);
        assertThat(envoy.reached("front", "/pay")).isEqualTo(ports.get("payments"));

        mesh.publish("Payments", "routes: [{match: {hosts: ['*']}}]");
        mesh.sync(envoy);
        assertThat(envoy.reached("unknown.test", "/")).isEqualTo(ports.get("Payments"));
        assertThat(envoy.reached("api.shop.test", "/internal/x")).isEqualTo(404);
    }

    @Test
    void aProxyFollowsAServiceOfAnotherNamespace() throws IOException {
        try (Mesh other = new Mesh(cluster, "bank")) {
            int stable = other.backend("ledger", "1").port();
            int canary = other.backend("ledger", "2").port();
            other.publish("ledger", VERSIONS + "routes: [{target: {subset: stable}}]");
            Envoy envoy = mesh.envoy(XdsBootstrapRequest.newBuilder().addServices("bank/ledger"), text -> text);
            envoy.await("ledger", "/", stable);
            other.publish("ledger", VERSIONS + "routes: [{target: {subset: canary}}]");
            envoy.await("ledger.bank", "/", canary);
        }
    }

    @Test
    void aRateLimitHasOneBucketThatOtherTeamsDoNotRefill() throws IOException {
        var _ = mesh.backend("login", "1");
        mesh.publish("login", """
                rateLimit: {requests: 3, per: 1h}
                routes:
                  - {matches: [{path: /login}, {path: /signin, hosts: [id.test]}], rateLimit: {requests: 5, per: 1h}}
                  - {match: {path: /moved}, redirect: {path: /}}
                  - {match: {hosts: [id.test]}}
                """);
        mesh.publish("gateway", "routes: [{target: {service: login}}]");
        Envoy envoy = mesh.envoy();
        mesh.sync(envoy);

        assertThat(passed(envoy, "login/login", "id.test/login", "id.test/signin", "gateway/login"))
                .isEqualTo(5);
        assertThat(passed(envoy, "login/moved", "login/a", "id.test/b")).isEqualTo(3);

        int other = mesh.backend("other", "1").port();
        mesh.publish("other", "rateLimit: {requests: 100}");
        mesh.sync(envoy);
        assertThat(envoy.reached("other", "/")).isEqualTo(other);
        assertThat(passed(envoy, "login/login", "login/a")).isZero();
        envoy.assertNothingRejected();
    }

    /** Sends six requests to each HOST/PATH, and counts those that are not rate limited. */
    private static long passed(Envoy envoy, String... targets) {
        return IntStream.range(0, 6)
                .boxed()
                .flatMap(i -> Stream.of(targets))
                .map(target ->
                        envoy.get(target.substring(0, target.indexOf('/')), target.substring(target.indexOf('/'))))
                .filter(response -> response.status() != 429)
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELTA_GRPC", "GRPC"})
    void aPolicyThatAProxyRejectsIsIsolatedAndNamed(String protocol) throws IOException {
        // Without the raised limit of the printed file, Envoy rejects expressions that Store accepts.
        UnaryOperator<String> strict = text -> text.replace("1000000", "100").replace("DELTA_GRPC", protocol);
        int stable = mesh.backend("reports", "1").port();
        int canary = mesh.backend("reports", "2").port();
        mesh.publish("reports", VERSIONS + "routes: [{target: {subset: stable}}]");
        Envoy running = mesh.envoy(XdsBootstrapRequest.newBuilder(), strict);
        running.await("reports", "/", stable);

        mesh.publish(
                "reports", VERSIONS + "routes: [{match: {pathRegex: '/[0-9a-f]{200}'}}, {target: {subset: canary}}]");
        int orders = mesh.backend("orders", "1").port();
        mesh.publish("orders", "routes: [{match: {pathRegex: '/[0-9]+', hosts: [orders.test]}}]");
        Envoy restarted = mesh.envoy(XdsBootstrapRequest.newBuilder(), strict);
        String culprit = "the traffic policy of " + mesh.namespace() + "/reports, version 2";
        Await.until(
                Mesh.TIMEOUT,
                "a status that names the policy",
                () -> problems().contains("2 xDS clients reject " + culprit));
        for (Envoy envoy : List.of(running, restarted)) {
            mesh.sync(envoy);
            assertThat(envoy.reached("orders.test", "/7")).isEqualTo(orders);
        }
        assertThat(running.reached("reports", "/")).isEqualTo(stable);
        assertThat(restarted.reached("reports", "/")).isEqualTo(canary);
        assertThat(mesh.xds()
                        .listClients(ListXdsClientsRequest.newBuilder()
                                .setRefused(true)
                                .build())
                        .getClientsList())
                .flatExtracting(XdsClient::getKindsList)
                .flatExtracting(XdsClientKind::getRejectedList)
                .containsExactly(culprit, culprit);

        mesh.publish("reports", VERSIONS + "routes: [{target: {subset: canary}}]");
        running.await("reports", "/", canary);
        Await.until(
                Mesh.TIMEOUT, "a status without xDS problems", () -> !problems().contains("xDS"));
    }

    private String problems() {
        return MaintenanceGrpc.newBlockingStub(mesh.channel())
                .status(StatusRequest.getDefaultInstance())
                .getProblemsList()
                .toString();
    }

    @Test
    void pathsAreNormalizedAndPrefixesAreReplacedAtSegmentBoundaries() throws IOException {
        int stable = mesh.backend("shop", "1").port();
        int canary = mesh.backend("shop", "2").port();
        mesh.publish("shop", VERSIONS + """
                routes:
                  - {match: {pathPrefix: /shop}, rewrite: {path: /}}
                  - {match: {pathPrefix: /v1/}, rewrite: {path: /api}}
                  - {match: {pathPrefix: /old}, redirect: {path: /new}}
                  - matches: [{pathPrefix: /admin}, {path: /café}, {query: {mail: a@b.test}}, {headers: {x-bank: 0042}}]
                    target: {subset: canary}
                  - {target: {subset: stable}, requestHeaders: {set: {x-mcc: 0742}}}
                """);
        mesh.publish("edge", "routes: [{match: {pathPrefix: /s}, rewrite: {path: /}, target: {service: shop}}]");
        Envoy envoy = mesh.envoy();
        mesh.sync(envoy);

        Map.of(
                        "/shop/cart?a=1",
                        "/cart?a=1",
                        "/shop",
                        "/",
                        "/shopping",
                        "/shopping",
                        "/v1/pay",
                        "/api/pay",
                        "/v1/",
                        "/api")
                .forEach((sent, seen) -> {
                    assertThat(envoy.get("shop", sent).header("path")).isEqualTo(seen);
                    assertThat(envoy.get("edge", "/s" + sent).header("path")).isEqualTo(seen);
                });
        assertThat(envoy.get("shop", "/old/a?b").header("location")).isEqualTo("http://shop/new/a?b");
        for (String path : List.of(
                "//admin/x",
                "/x/../admin/x",
                "/%61dmin/x",
                "/caf%C3%A9",
                "/caf%c3%a9",
                "/?mail=a%40b.test",
                "/?mail=a@b.test")) {
            assertThat(envoy.reached("shop", path)).as(path).isEqualTo(canary);
        }
        assertThat(envoy.send("GET", "shop", "/", Map.of("x-bank", "0042")).header("instance"))
                .isEqualTo(Integer.toString(canary));
        assertThat(envoy.send("GET", "shop", "/", Map.of("x-bank", "42")).header("instance"))
                .isEqualTo(Integer.toString(stable));
        assertThat(RawHttp.send(envoy.port(), "GET / HTTP/1.0", Map.of("host", "shop"), new byte[0])
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aPostThatAnInstanceHasReadIsNotRepeatedAndALargeBodyIsRetried() throws IOException {
        Backend backend = mesh.backend("orders", "1");
        mesh.publish("orders", "{retry: {attempts: 3}, ejection: {maxPercent: 0}}");
        Envoy envoy = mesh.envoy();
        mesh.sync(envoy);

        for (String method : List.of("POST", "GET")) {
            assertThat(envoy.send(method, "orders", "/", Map.of("x-hang-up", "1", "x-record", method))
                            .status())
                    .isEqualTo(503);
        }
        Map<String, String> failing = Map.of("host", "orders", "x-status", "503", "x-record", "large");
        assertThat(RawHttp.send(envoy.port(), "PUT / HTTP/1.1", failing, new byte[2 << 20])
                        .status())
                .isEqualTo(503);

        assertThat(backend.recorded("POST")).hasSize(1);
        assertThat(backend.recorded("GET")).hasSize(3);
        assertThat(backend.recorded("large")).hasSize(3);
        assertThat(envoy.reached("orders", "/")).isEqualTo(backend.port());
    }

    @Test
    void instancesAreCalledByTheProtocolOfTheirPorts() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=secure")
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned()
                        .toKeyManagerFactory()
                        .getKeyManagers(),
                null,
                null);
        try (Backend secure = new Backend(tls.getServerSocketFactory());
                Backend plain = new Backend();
                GrpcEcho first = new GrpcEcho();
                GrpcEcho second = new GrpcEcho()) {
            mesh.register(Mesh.instance("secure", "1", 0).setPorts(0, port("https", secure.port())));
            mesh.register(Mesh.instance("secure", "2", plain.port()));
            mesh.register(Mesh.instance("both", "1", plain.port()).addPorts(port("grpc", first.port())));
            mesh.register(Mesh.instance("mixed", "1", 0).setPorts(0, port("grpc", first.port())));
            mesh.register(Mesh.instance("mixed", "2", second.port()));
            Envoy envoy = mesh.envoy();
            mesh.sync(envoy);

            assertThat(Stream.generate(() -> envoy.reached("secure", "/")).limit(4))
                    .containsOnly(secure.port(), plain.port());
            assertThat(envoy.reached("both", "/")).isEqualTo(plain.port());
            assertThat(GrpcEcho.call(envoy, "both", 2)).containsOnly(first.port());
            assertThat(GrpcEcho.call(envoy, "mixed", 4)).containsOnly(first.port(), second.port());
        }
    }

    private static Port.Builder port(String protocol, int number) {
        return Port.newBuilder().setName(protocol).setProtocol(protocol).setNumber(number);
    }

    @Test
    void aRequestMayBeQuietForMoreThanFiveMinutes() throws IOException {
        var _ = mesh.backend("slow", "1");
        Envoy envoy = mesh.envoy();
        mesh.sync(envoy);
        assertThat(envoy.admin("/config_dump?resource=dynamic_listeners")).contains("\"stream_idle_timeout\": \"0s\"");
        String seconds = Integer.toString(FuzzSettings.count(0, 310));
        assertThat(envoy.send("GET", "slow", "/", Map.of("x-wait-seconds", seconds))
                        .status())
                .isEqualTo(200);
    }
}
