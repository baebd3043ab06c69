package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.Port;
import dev.store.api.v1.TrafficDecision;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.XdsGrpc;
import dev.store.harness.Ports;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests mutual TLS and authorization between real Envoys. The sidecar of {@code vault} has an HTTP application and a Redis. */
@Timeout(600)
class SidecarIT {
    private static final String MUTUAL = "tls: {mode: mutual}\n";
    private static final String IDENTITY = "x-forwarded-client-cert";
    private static final String RULES = MUTUAL + """
            authorization:
              mode: enforce
              allow:
                - {from: [teller], methods: [POST], paths: [/pay/*, /café]}
                - {from: ["*"], methods: [GET], paths: [/rates]}
            """;
    private static final int INBOUND = Ports.free();
    private static final int REDIS_INBOUND = Ports.free();
    private static final Caller TELLER = new Caller("teller", Ports.free(), Ports.free());
    private static final Caller VAULT = new Caller("vault", Ports.free(), Ports.free());

    private static SecuredMesh mesh;
    private static Backend application;
    private static EnvoyProcess vault;
    private static EnvoyProcess teller;

    /** The identity of a proxy, and its local ports that lead to {@code vault}. */
    private record Caller(String name, int http, int redis) {
        String flags() {
            return " --listen 127.0.0.1:%d --tcp %d=sidecars/vault/redis".formatted(http, redis);
        }

        int call(String method, String path) {
            return RawHttp.send(http, method + " " + path + " HTTP/1.1", Map.of("host", "vault"), new byte[0])
                    .status();
        }

        boolean reachesRedis() {
            return Redis.call(redis, "PING").equals("+PONG");
        }
    }

    @BeforeAll
    static void start() {
        mesh = new SecuredMesh("sidecars");
        Stream.of("vault", "teller", "feed").forEach(mesh.cluster()::user);
        application = mesh.backend();
        Instance.Builder instance = SecuredMesh.instance("vault", "1", INBOUND);
        instance.getPortsBuilder(0).setProtocol("https");
        mesh.register(instance.addPorts(Port.newBuilder().setName("redis").setNumber(REDIS_INBOUND)));
        vault = mesh.envoy(
                "vault",
                "--service vault --app %d --inbound 127.0.0.1:%d --app tcp://%d --inbound 127.0.0.1:%d"
                                .formatted(
                                        application.port(),
                                        INBOUND,
                                        mesh.redis().port(),
                                        REDIS_INBOUND)
                        + VAULT.flags());
        teller = mesh.envoy("teller", TELLER.flags());
    }

    @BeforeEach
    void requireMutualTls() {
        apply(MUTUAL);
        vault.await(
                "calls with mutual TLS",
                () -> Stream.of(TELLER, VAULT)
                        .allMatch(caller -> caller.call("GET", "/") == 200 && caller.reachesRedis()));
    }

    @AfterEach
    void nothingWasRejected() {
        vault.assertNothingRejected();
        teller.assertNothingRejected();
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    /** Publishes a policy with a new health path, by which it sees that the sidecar has applied the policy. */
    private static void apply(String policy) {
        String marker = "/" + UUID.randomUUID();
        mesh.publish("store.traffic", "vault", policy + "\nhealthPaths: [/health, " + marker + "]");
        vault.await("the new policy", () -> plaintext(marker) == 200 && plaintext("/") == 403);
    }

    private static int plaintext(String path, String... headers) {
        return RawHttp.get(INBOUND, "vault", path, headers).status();
    }

    private static List<String> warnings(String user) {
        return XdsGrpc.newBlockingStub(mesh.cluster().channel())
                .listClients(ListXdsClientsRequest.getDefaultInstance())
                .getClientsList()
                .stream()
                .filter(client -> client.getPrincipal().equals(user))
                .flatMap(client -> client.getWarningsList().stream())
                .toList();
    }

    private static Socket connect(@Nullable X509Bundle certificate) throws Exception {
        return connect(certificate, INBOUND);
    }

    private static Socket connect(@Nullable X509Bundle certificate, int port)
            throws IOException, GeneralSecurityException {
        return mesh.cluster()
                .ca()
                .context(certificate)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
    }

    private static int get(Socket connection) throws IOException {
        connection.getOutputStream().write("GET / HTTP/1.1\r\nhost: vault\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        return RawHttp.read(RawHttp.reader(connection)).status();
    }

    @Test
    void theApplicationGetsOnlyAVerifiedIdentity() {
        RawHttp.get(TELLER.http, "vault", "/", "x-record", "verified", IDENTITY, "DNS=forged");
        plaintext("/health", "x-record", "anonymous", IDENTITY, "DNS=forged", "x_forwarded_client_cert", "DNS=forged");

        assertThat(application.recorded("verified").get(0).header(IDENTITY))
                .endsWith("DNS=teller")
                .doesNotContain("forged");
        assertThat(application.recorded("anonymous").get(0).toString()).doesNotContain("forged");
    }

    @Test
    void callersNeedACertificateFromTheCa() throws Exception {
        X509Bundle foreign =
                new TestCa(mesh.directory().resolve("other.pem")).issue(mesh.directory(), "teller", "teller");
        try (Socket without = connect(null);
                Socket untrusted = connect(foreign)) {
            assertThatThrownBy(() -> get(without)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> get(untrusted)).isInstanceOf(IOException.class);
        }
        assertThat(Redis.call(REDIS_INBOUND, "PING")).isNotEqualTo("+PONG");
        assertThat(plaintext("/health", "connection", "upgrade", "upgrade", "websocket"))
                .isEqualTo(403);
    }

    @Test
    void callersVerifyTheNameOfTheInstance() {
        apply("tls: {mode: mutual, names: [another]}");

        teller.await("a failed handshake", () -> TELLER.call("GET", "/") == 503 && VAULT.call("GET", "/") == 503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"enforce", "observe"})
    void envoyDecidesAsExplainDoes(String mode) {
        apply(RULES.replace("enforce", mode));

        assertThat(TELLER.call("POST", "/pay/1")).isEqualTo(200);
        assertThat(List.of(VAULT.call("POST", "/pay/1"), TELLER.call("GET", "/pay/1"), TELLER.call("POST", "/admin")))
                .containsOnly(mode.equals("enforce") ? 403 : 200);
        String paths =
                "/pay/1?a=%2f /pay /PAY/1 //pay//1 /%70ay/1 /pay/../admin /pay/%2e%2e/admin /pay/..%2Fadmin /pay/..;/admin"
                        + " /pay/..\\admin /caf%C3%A9 /rates?x /rates/ /rates;x /health /health/../admin";
        for (Caller caller : List.of(TELLER, VAULT, new Caller("", INBOUND, 0))) {
            for (String path : paths.split(" ", -1)) {
                compare(caller, "GET", path);
                compare(caller, "POST", path);
            }
        }
    }

    private static void compare(Caller caller, String method, String path) {
        TrafficDecision decision = TrafficGrpc.newBlockingStub(mesh.cluster().channel())
                .explain(TrafficExplainRequest.newBuilder()
                        .setNamespace(mesh.namespace())
                        .setService("vault")
                        .setFrom(caller.name)
                        .setMethod(method)
                        .setPath(path)
                        .build())
                .getAuthorization();
        assertThat(caller.call(method, path))
                .as("%s %s %s: %s", caller.name, method, path, decision)
                .isEqualTo(decision.getAllowed() || !decision.getEnforced() ? 200 : 403);
    }

    @Test
    void newRulesApplyToAnOpenConnection() throws Exception {
        try (Socket open = connect(mesh.cluster().user("teller"))) {
            assertThat(get(open)).isEqualTo(200);
            apply(MUTUAL + "authorization: {mode: enforce}");
            assertThat(get(open)).isEqualTo(403);
        }
    }

    @Test
    void onlyARuleWithoutPathsAllowsATcpConnection() throws IOException {
        apply(MUTUAL + "authorization: {allow: [{from: [teller]}, {from: [vault], paths: [/*]}]}");

        vault.await("a denied connection", () -> !VAULT.reachesRedis());
        assertThat(TELLER.reachesRedis()).isTrue();
        Files.writeString(
                mesh.directory().resolve("vault.yaml"),
                MUTUAL + "authorization: {allow: [{from: [vault], paths: [/a]}]}");
        assertThat(mesh.store(0, "traffic apply vault -f vault.yaml --wait 2m"))
                .contains("authorization.allow[0] of vault has methods or paths, so it allows no TCP connection");
    }

    private static int greeting(@Nullable X509Bundle certificate, int port) {
        try (Socket connection = connect(certificate, port)) {
            return Greeter.read(connection);
        } catch (IOException | GeneralSecurityException e) {
            return 0;
        }
    }

    @Test
    void aDeniedOrRevokedCallerReachesNothingOfAServerThatSpeaksFirst() throws Exception {
        int port = Ports.free();
        X509Bundle allowed = mesh.cluster().user("teller");
        X509Bundle denied = mesh.cluster().user("vault");
        try (Greeter greeter = new Greeter();
                SecuredMesh own = new SecuredMesh("sidecars-feed")) {
            String flags = "--service feed --app tcp://%d --inbound 127.0.0.1:%d --listen 127.0.0.1:%d"
                    .formatted(greeter.port(), port, Ports.free());
            EnvoyProcess feed = own.envoy(own.bootstrap("feed", flags), "--drain-time-s", "1");
            feed.await("a warning", () -> warnings("feed").toString().contains("feed has no traffic policy"));
            for (String mode : List.of("permissive", "mutual")) {
                own.publish(
                        "store.traffic",
                        "feed",
                        "tls: {mode: %s}\nauthorization: {allow: [{from: [teller, 'spiffe://a/*']}]}".formatted(mode));
                feed.await("an allowed caller", () -> greeting(allowed, port) > 0);
                int before = greeting(allowed, port);
                try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertThat(List.of(greeting(denied, port), greeting(null, port)))
                            .containsOnly(0);
                    plain.shutdownOutput();
                    assertThat(Greeter.read(plain)).isZero();
                }
                assertThat(greeting(allowed, port))
                        .as("connections of the application")
                        .isEqualTo(before + 1);
                own.publish("store.traffic", "feed", MUTUAL + "authorization: {mode: enforce}");
                feed.await("a policy that allows nobody", () -> greeting(allowed, port) == 0);
            }
            own.publish("store.traffic", "feed", MUTUAL);
            feed.await("a policy without rules", () -> greeting(denied, port) > 0);
            revokeACaller(feed, port);
            assertThat(greeting(allowed, port)).isPositive();
            feed.assertNothingRejected();
        }
    }

    private static void revokeACaller(EnvoyProcess feed, int port) throws Exception {
        X509Bundle leaked = mesh.cluster().ca().issue(mesh.directory(), "leaked", "teller");
        assertThat(isServed(leaked)).isTrue();
        try (Socket open = connect(leaked, port)) {
            assertThat(Greeter.read(open)).isPositive();
            mesh.cluster().ca().revoke(mesh.cluster().revocations(), leaked);
            assertThat(Greeter.read(open)).as("the open connection ends").isZero();
        }
        feed.await("refused handshakes", () -> greeting(leaked, port) == 0 && !isServed(leaked));
        vault.await(
                "a call with another certificate", () -> isServed(mesh.cluster().user("teller")));
    }

    private static boolean isServed(X509Bundle certificate) {
        try (Socket connection = connect(certificate, INBOUND)) {
            return get(connection) == 200;
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }

    @Test
    void anotherNameInTheCertificateOfAServiceNeedsItsConsentToo() {
        mesh.cluster().ca().issue(mesh.cluster().certificates(), "books", "books", "*.books.test");
        mesh.publish("store.traffic", "books", MUTUAL);
        mesh.shell(0, """
                bin/store role add bloggers && bin/store role grant bloggers read,write --kind configuration store.traffic/blog &&
                bin/store token create blogger --role bloggers >blogger.token""");

        // The member reads the new certificate within seconds.
        vault.await("a refusal", () -> mesh.shell(0, """
                STORE_TOKEN=$(<blogger.token) bin/store config publish store.traffic/blog --dry-run -t yaml \\
                  'tls: {mode: mutual, names: [eu.books.test]}' || true""").contains("sending traffic to books"));
    }

    @Test
    void removingProtectionAsksAtATerminalAndIsRefusedInAScript() {
        mesh.publish("store.traffic", "safe", MUTUAL);

        assertThat(mesh.shell(1, "echo n | env -u CI script -qec 'bin/store traffic delete safe' /dev/null"))
                .contains("tls is removed", "Continue?", "not made");
        String start = "config gray start store.traffic/safe 'timeout: 200ms' --percent 100";
        assertThat(mesh.store(5, start)).contains("--allow lost-protection");
        assertThat(mesh.store(0, start + " --allow lost-protection")).contains("store.traffic/safe: tls is removed");
        assertThat(mesh.shell(
                        0,
                        "echo y | env -u CI script -qec 'bin/store config gray promote store.traffic/safe' /dev/null"))
                .contains("Continue?", "promoted");
    }

    @Test
    void aSidecarThatMayNotReadItsRulesDeniesAllCalls() {
        apply(RULES);
        // A user without any permission could not connect, and its proxy would keep the last rules.
        mesh.store(0, "role add sidecars-other && bin/store role grant sidecars-other read other --kind services");
        AccessGrpc.AccessBlockingStub access =
                AccessGrpc.newBlockingStub(mesh.cluster().channel());
        var _ = access.changeUser(ChangeUserRequest.newBuilder()
                .setName("vault")
                .addRemoveRoles("reader")
                .addAddRoles("sidecars-other")
                .build());
        try {
            vault.await("a denial", () -> TELLER.call("POST", "/pay/1") == 403);
            assertThat(warnings("vault")).anyMatch(warning -> warning.contains("denies all calls"));
        } finally {
            var _ = access.changeUser(ChangeUserRequest.newBuilder()
                    .setName("vault")
                    .addAddRoles("reader")
                    .build());
        }
    }

    @Test
    void aProxyReportsAMissingCertificateAndUsesItOnceItIsInstalled() {
        Caller late = new Caller("late", Ports.free(), Ports.free());
        var _ = AccessGrpc.newBlockingStub(mesh.cluster().channel())
                .changeUser(ChangeUserRequest.newBuilder()
                        .setName("late")
                        .setCreate(true)
                        .setNoPassword(true)
                        .addAddRoles("reader")
                        .build());
        mesh.cluster().ca().issue(mesh.directory(), "late", "late");
        mesh.store(
                0,
                "xds bootstrap --for envoy --node late --cert late.pem --key late-key.pem > late.json" + late.flags());
        EnvoyProcess envoy = mesh.envoy(mesh.directory().resolve("late.json"));
        envoy.await("a failed call", () -> late.call("GET", "/") == 503);
        assertThat(warnings("late")).anyMatch(warning -> warning.contains("has no certificate"));

        mesh.cluster().ca().issue(mesh.cluster().certificates(), "late", "late");
        envoy.await("a call with the certificate", () -> late.call("GET", "/") == 200);
        assertThat(warnings("late")).isEmpty();

        apply(
                "tls: {mode: permissive}\nauthorization: {allow: [{from: [late]}]}\nroute: {responseHeaders: {set: {x-new: yes}}}");
        envoy.await("a call in permissive mode", () -> {
            RawHttp.Head response = RawHttp.get(late.http, "vault", "/");
            return response.status() == 200 && response.header("x-new").equals("yes");
        });
    }
}
