package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a change disturbs only what it concerns. A gateway leads to the sidecar of {@code chat}, which also calls itself. It has an
 * HTTP and a TCP port. The proxies have no drain time, so a connection that they drain is cut at once.
 */
@Timeout(600)
class ProxyChangesIT {
    private static final String EDGE = "changes-edge";
    private static final int HTTP = Ports.free();
    private static final int HTTPS = Ports.free();
    private static final int INBOUND = Ports.free();
    private static final int TCP_INBOUND = Ports.free();
    private static final int OUTBOUND = Ports.free();
    private static final int TCP_OUTBOUND = Ports.free();

    private static SecuredMesh mesh;
    private static KeyServer keys;
    private static String token;
    private static EnvoyProcess edge;
    private static EnvoyProcess chat;

    @BeforeAll
    static void start() throws Exception {
        mesh = new SecuredMesh("changes");
        Stream.of(EDGE, "chat", "guest").forEach(mesh.cluster()::user);
        issue("*.shop.test");
        TokenIssuer login = new TokenIssuer();
        keys = new KeyServer(login);
        token = login.bearer("i", "a", "ann", Duration.ofHours(1));
        int app = mesh.backend().port();
        Instance.Builder instance = SecuredMesh.instance("chat", "1", INBOUND);
        instance.getPortsBuilder(0).setProtocol("http2");
        mesh.register(instance.addPorts(Port.newBuilder().setName("raw").setNumber(TCP_INBOUND)));
        mesh.register(SecuredMesh.instance("other", "1", app));
        edge = mesh.envoy(mesh.bootstrap(EDGE, "--gateway " + EDGE), "--drain-time-s", "0");
        String ports = "--service chat --app %d --inbound 127.0.0.1:%d --app tcp://%d --inbound 127.0.0.1:%d"
                        .formatted(app, INBOUND, mesh.backend().port(), TCP_INBOUND)
                + " --listen 127.0.0.1:%d --tcp %d=changes/chat/raw --access-log /dev/null"
                        .formatted(OUTBOUND, TCP_OUTBOUND);
        chat = mesh.envoy(mesh.bootstrap("chat", ports), "--drain-time-s", "0");
    }

    @BeforeEach
    void publishTheFirstVersions() {
        policy(List.of(), "");
        Await.until(Await.TIMEOUT, "the member to find the certificate", () -> {
            gateway("login", "", "");
            return true;
        });
        edge.await("calls on all paths", () -> statuses().equals(Set.of(200)));
        settle();
    }

    @AfterEach
    void nothingWasRejected() {
        edge.assertNothingRejected();
        chat.assertNothingRejected();
    }

    @AfterAll
    static void stop() {
        mesh.close();
        keys.close();
    }

    private static X509Bundle issue(String name) {
        return mesh.cluster().ca().issue(mesh.cluster().certificates().resolve(EDGE), "shop", name);
    }

    /** No instance has an https port, so only the rules make the callers use TLS. */
    private static void policy(List<String> callers, String more) {
        String rules = Stream.concat(callers.stream(), Stream.of(EDGE, "chat"))
                .map(name -> "{from: " + name + "}")
                .toList()
                .toString();
        mesh.publish(
                "store.traffic",
                "chat",
                "tls: {mode: permissive}\nhealthPaths: /health\nauthorization: {allow: " + rules + "}\n" + more);
    }

    private static void gateway(String issuer, String hosts, String more) {
        mesh.publish("store.gateway", EDGE, """
                listeners: [{address: 127.0.0.1, port: %d}, {address: 127.0.0.1, port: %d, protocol: https}]
                certificate: shop
                issuers: {%s: {issuer: i, audience: a, jwksUrl: '%s'}}
                hosts:
                %s
                - name: a.shop.test
                  routes: [{match: {path: /stream}, target: {service: chat}}, {jwt: %s, target: {service: chat}}]
                %s
                """.formatted(HTTP, HTTPS, issuer, keys.url(), hosts, issuer, more));
    }

    /** Waits until both proxies have applied all changes, and have closed the connections that those drain. */
    private static void settle() {
        XdsRolloutRequest all = XdsRolloutRequest.newBuilder()
                .setNamespace(mesh.namespace())
                .addServices("chat")
                .addGateways(EDGE)
                .build();
        edge.await(
                "the rollout",
                () -> XdsGrpc.newBlockingStub(mesh.cluster().channel())
                                .rollout(all)
                                .getAccepted()
                        == 2);
        for (EnvoyProcess envoy : List.of(edge, chat)) {
            envoy.await(
                    "the end of draining",
                    () -> envoy.admin("/stats?filter=listener_manager.total.*ing$")
                            .lines()
                            .allMatch(line -> line.endsWith(": 0")));
        }
    }

    private static Set<Integer> statuses() {
        return Stream.of(
                        RawHttp.get(HTTP, "a.shop.test", "/", "authorization", token),
                        RawHttp.get(OUTBOUND, "chat", "/"),
                        RawHttp.get(TCP_OUTBOUND, "chat", "/"))
                .map(RawHttp.Head::status)
                .collect(Collectors.toSet());
    }

    private static SSLSocket connect(int port) throws IOException, GeneralSecurityException {
        SSLSocket socket = (SSLSocket) mesh.cluster()
                .ca()
                .context(mesh.cluster().user("guest"))
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName("a.shop.test")));
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static List<String> some(Random random, String... choices) {
        List<String> chosen = new ArrayList<>(List.of(choices));
        Collections.shuffle(chosen, random);
        return chosen.subList(0, random.nextInt(choices.length + 1));
    }

    /** Callers are only added and reordered. A removal closes the TCP connections that were opened while that caller was allowed. */
    private static void changeAtRandom(Random random, List<String> callers) {
        callers.addAll(some(random, "c" + callers.size(), "'spiffe://c" + callers.size() + "/*'"));
        Collections.shuffle(callers, random);
        String issuer = random.nextBoolean() ? "login" : "sso";
        gateway(
                issuer,
                String.join(
                        "\n",
                        some(
                                random,
                                "- {name: b.shop.test, route: {target: {service: other}}, rateLimit: {requests: 1}}",
                                "- {name: '*.shop.test', jwt: [none, " + issuer
                                        + "], route: {target: {service: chat}}}",
                                "- {name: try.test, certificate: self-signed, route: {response: {}}}",
                                "- {name: '*', route: {redirect: {https: true}}}")),
                String.join(
                        "\n",
                        some(
                                random,
                                "idleTimeout: 1h",
                                "maxRequestSize: 1MiB",
                                "cors: {origins: '*'}",
                                "rateLimit: {requests: 999999}")));
        policy(
                callers,
                String.join(
                        "\n",
                        some(
                                random,
                                "timeout: 1h",
                                "balancing: random",
                                "connectionIdleTimeout: 1m",
                                "rateLimit: {requests: 999999}",
                                "subsets: {one: {version: 1}}\nroute: {match: {path: /}, idleTimeout: 1h, target: {subset: one}}")));
    }

    @Test
    void randomChangesFailNoRequestAndCutNoStreamOfAnUnchangedHostOrCaller() throws Exception {
        long seed = Long.getLong("store.seed", 1);
        Random random = new Random(seed);
        List<String> callers = new ArrayList<>();
        AtomicBoolean running = new AtomicBoolean(true);
        FutureTask<Set<Integer>> traffic = new FutureTask<>(() -> {
            Set<Integer> seen = new HashSet<>(statuses());
            while (running.get()) {
                seen.addAll(statuses());
            }
            return seen;
        });
        new Thread(traffic, "traffic").start();
        try (EchoStream https = EchoStream.open(connect(HTTPS), "a.shop.test");
                EchoStream http = EchoStream.open(HTTP, "a.shop.test");
                EchoStream sidecar = EchoStream.open(OUTBOUND, "chat");
                EchoStream tcp = EchoStream.open(TCP_OUTBOUND, "chat")) {
            for (int round = 0; round < 12; round++) {
                changeAtRandom(random, callers);
                settle();
                assertThat(List.of(https, http, sidecar, tcp))
                        .map(EchoStream::echoes)
                        .as("seed %d, round %d", seed, round)
                        .containsOnly(true);
            }
        } finally {
            running.set(false);
        }
        assertThat(traffic.get()).as("seed %d", seed).containsOnly(200);
    }

    @Test
    void aBufferedUploadReachesItsTargetAfterTheRouteHasChanged() throws IOException {
        gateway("login", "", "maxRequestSize: 1MiB");
        policy(List.of(), "subsets: {old: {version: 1}}\nroute: {target: {subset: old}}");
        settle();
        try (Socket upload = new Socket(InetAddress.getLoopbackAddress(), HTTP)) {
            upload.setSoTimeout(60_000);
            BufferedReader responses = RawHttp.reader(upload);
            String head =
                    "POST /stream HTTP/1.1\r\nhost: a.shop.test\r\ncontent-length: 1\r\nexpect: 100-continue\r\n\r\n";
            upload.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            assertThat(RawHttp.read(responses).status()).isEqualTo(100);

            policy(List.of(), "");
            settle();
            upload.getOutputStream().write('x');

            assertThat(RawHttp.read(responses).status()).isEqualTo(200);
        }
    }

    /** A second update right after the first can crash Envoy, which is still fetching the keys. */
    @Test
    void aRenamedIssuerIsNotRemovedFromTheFilterAtOnce() {
        gateway("old-name", "", "");
        settle();
        gateway("new-name", "", "");
        settle();

        assertThat(edge.admin("/config_dump?resource=ecds_filters")).contains("old-name", "new-name");
        assertThat(edge.admin("/config_dump?resource=dynamic_route_configs"))
                .contains("new-name")
                .doesNotContain("old-name");
    }

    @Test
    void aRemovedTcpCallerLosesItsConnection() throws Exception {
        policy(List.of("guest"), "");
        settle();
        try (EchoStream guest = EchoStream.open(connect(TCP_INBOUND), "chat")) {
            policy(List.of("guest", "audit"), "");
            settle();
            assertThat(guest.echoes()).isTrue();
            policy(List.of("audit"), "");
            chat.await("a closed connection", () -> !guest.echoes());
        }
    }

    @Test
    void aNewIdleTimeoutCutsNoStreamAndZeroMeansNever() throws IOException {
        try (EchoStream open = EchoStream.open(OUTBOUND, "chat")) {
            policy(List.of(), "idleTimeout: 200ms");
            mesh.publish("store.traffic", "other", "idleTimeout: 0");
            gateway("login", """
                    - {name: b.shop.test, route: {idleTimeout: 0, target: {service: chat}}}
                    - {name: c.shop.test, idleTimeout: 200ms, route: {target: {service: other}}}""", "");
            settle();
            try (EchoStream byRoute = EchoStream.open(HTTP, "b.shop.test");
                    EchoStream byPolicy = EchoStream.open(HTTP, "c.shop.test")) {
                assertThat(RawHttp.get(INBOUND, "chat", "/health", "x-wait-seconds", "60")
                                .status())
                        .isEqualTo(504);
                assertThat(List.of(open, byRoute, byPolicy)).allMatch(EchoStream::echoes);
            }
        }
    }

    @Test
    void aSidecarKeepsDoubleSlashesAndClosesIdleConnectionsIfItsPolicySaysSo() {
        String closed = "/stats?filter=store.app.*upstream_cx_idle_timeout";
        policy(List.of(), "keepDoubleSlashes: true\nconnectionIdleTimeout: 300ms");
        gateway("login", "", "keepDoubleSlashes: true");
        settle();
        String before = chat.admin(closed);

        assertThat(RawHttp.get(HTTP, "a.shop.test", "/https://x", "authorization", token)
                        .header("path"))
                .isEqualTo("/https://x");
        assertThat(RawHttp.get(INBOUND, "chat", "/health", "connection", "Upgrade", "upgrade", "TLS/1.2")
                        .status())
                .isEqualTo(200);
        chat.await("a closed connection", () -> !chat.admin(closed).equals(before));
    }

    @Test
    void aRenewalThatLacksAHostIsReportedAndNotServed() throws Exception {
        X509Bundle wrong = issue("b.shop.test");
        try {
            edge.await(
                    "a problem",
                    () -> mesh.store(0, "status || true").contains("shop.pem: is not valid for a.shop.test"));
            try (SSLSocket socket = connect(HTTPS)) {
                assertThat(socket.getSession().getPeerCertificates()).doesNotContain(wrong.getCertificate());
            }
        } finally {
            issue("*.shop.test");
        }
    }

    @Test
    void aProxyIsReadyOnceItServesAndDrainsBeforeItStops() throws Exception {
        int metrics = Ports.free();
        int port = Ports.free();
        IntSupplier ready = () -> RawHttp.get(metrics, "a", "/ready").status();
        try (SecuredMesh own = new SecuredMesh("changes-drain")) {
            own.register(SecuredMesh.instance("web", "1", own.backend().port()));
            Path bootstrap = own.bootstrap(EDGE, "--gateway late --metrics 127.0.0.1:" + metrics);
            EnvoyProcess envoy = own.envoy(bootstrap);
            envoy.await("the metrics port", () -> ready.getAsInt() != 0);
            assertThat(ready.getAsInt()).isEqualTo(503);
            own.publish(
                    "store.gateway",
                    "late",
                    "listener: {address: 127.0.0.1, port: " + port
                            + "}\nhost: {name: a, route: {target: {service: web}}}");
            envoy.await("readiness", () -> ready.getAsInt() == 200);

            FutureTask<String> drain =
                    new FutureTask<>(() -> own.store(0, "xds drain --delay 1ms --timeout 5m " + bootstrap));
            try (EchoStream open = EchoStream.open(port, "a")) {
                new Thread(drain, "drain").start();
                envoy.await("a failing check", () -> ready.getAsInt() == 503);
                assertThat(RawHttp.get(port, "a", "/").headers())
                        .containsKey("instance")
                        .containsEntry("connection", "close");
                assertThat(open.echoes()).isTrue();
            }
            assertThat(drain.get()).contains("drained and stopped");
            Await.until(Await.TIMEOUT, "Envoy to exit", () -> ready.getAsInt() == 0);
        }
    }
}
