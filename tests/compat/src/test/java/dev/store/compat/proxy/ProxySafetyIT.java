package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Instance;
import dev.store.harness.Ports;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests with a real Envoy that verification, revocation and consent fail closed, and that changes of issuers are spaced. */
@Timeout(600)
class ProxySafetyIT {
    private static final int HTTP = Ports.free();

    private static SecuredCluster cluster;
    private static SecuredMesh mesh;
    private static EnvoyProcess caller;

    @BeforeAll
    static void start() {
        cluster = new SecuredCluster();
        mesh = new SecuredMesh(cluster, "safety");
        List.of("feed", "teller", "edge", "logins").forEach(cluster::user);
        caller = mesh.envoy("caller", "--listen 127.0.0.1:" + HTTP);
    }

    @AfterAll
    static void stop() {
        mesh.close();
        cluster.stop();
    }

    /** The port of the instance that responds, or else the status. */
    private static int reached(RawHttp.Head response) {
        return response.status() == 200 ? Integer.parseInt(response.header("instance")) : response.status();
    }

    private static int reached(String service, String path) {
        return reached(RawHttp.get(HTTP, service, path));
    }

    private static Backend https(SecuredMesh in, TestCa ca, String certified, String service, String address)
            throws GeneralSecurityException {
        Backend backend = new Backend(
                ca.context(ca.issue(in.directory(), service, certified)).getServerSocketFactory());
        Instance.Builder instance =
                SecuredMesh.instance(service, "1", backend.port()).setAddress(address);
        instance.getPortsBuilder(0).setProtocol("https");
        in.register(instance);
        return backend;
    }

    @Test
    void anHttpsInstanceNeedsATrustedCertificateForItsHostOrItsService() throws GeneralSecurityException {
        TestCa ca = cluster.ca();
        TestCa foreign = new TestCa(mesh.directory().resolve("foreign.pem"));
        try (Backend wrongHost = https(mesh, ca, "wrong-host", "wrong-host", "localhost");
                Backend wrongService = https(mesh, ca, "localhost", "wrong-service", "127.0.0.1");
                Backend untrusted = https(mesh, foreign, "untrusted", "untrusted", "127.0.0.1");
                Backend byHost = https(mesh, ca, "localhost", "by-host", "localhost");
                Backend byAddress = https(mesh, ca, "by-address", "by-address", "127.0.0.1")) {
            caller.await("verified calls", () -> reached("by-host", "/") == byHost.port());
            caller.await("verified calls", () -> reached("by-address", "/") == byAddress.port());

            for (String service : List.of("wrong-host", "wrong-service", "untrusted")) {
                caller.await("a failed handshake with " + service, () -> {
                    assertThat(reached(service, "/")).isIn(404, 503);
                    return caller.admin("/stats?filter=" + service + ".*ssl.fail_verify")
                            .lines()
                            .anyMatch(line -> line.contains("fail_verify") && !line.endsWith(": 0"));
                });
            }
        }
    }

    @Test
    void aProxyWithoutACertificateCallsTheFirstPortWithTlsButNoServiceWithMutualTls() throws GeneralSecurityException {
        int port = Ports.free();
        cluster.addReader("bare");
        cluster.ca().issue(mesh.directory(), "bare", "bare");
        mesh.publish("store.traffic", "closed", "tls: {mode: mutual}");
        try (Backend open = https(mesh, cluster.ca(), "open", "open", "127.0.0.1");
                Backend closed = https(mesh, cluster.ca(), "closed", "closed", "127.0.0.1")) {
            Instance.Builder twoPorts = SecuredMesh.instance("open", "1", open.port());
            twoPorts.getPortsBuilder(0).setProtocol("https");
            twoPorts.addPortsBuilder()
                    .setName("metrics")
                    .setNumber(mesh.backend().port());
            mesh.register(twoPorts);
            mesh.store(
                    0,
                    "xds bootstrap --for envoy --node bare --cert bare.pem --key bare-key.pem --listen 127.0.0.1:"
                            + port + " > bare.json");

            mesh.envoy(mesh.directory().resolve("bare.json"))
                    .await("a verified call", () -> reached(RawHttp.get(port, "open", "/")) == open.port());
            assertThat(mesh.store(0, "traffic explain open /")).contains("127.0.0.1:" + open.port());
            caller.await("a call with mutual TLS", () -> reached("closed", "/") == closed.port());
            assertThat(reached(RawHttp.get(port, "closed", "/"))).isEqualTo(503);
        }
    }

    private static boolean isGreeted(X509Bundle certificate, int port) {
        try (Socket connection = cluster.ca()
                .context(certificate)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port)) {
            return Greeter.read(connection) > 0;
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }

    @Test
    void aRevokedCertificateStaysRefusedWhileAListIsMissingOrHasExpired() throws Exception {
        int port = Ports.free();
        X509Bundle teller = cluster.user("teller");
        X509Bundle leaked = cluster.ca().issue(mesh.directory(), "leaked", "teller");
        String trusted = Files.readString(cluster.certificates().resolve("ca.pem"));
        try (Greeter greeter = new Greeter();
                SecuredMesh own = new SecuredMesh(cluster, "safety-feed")) {
            own.publish("store.traffic", "feed", "tls: {mode: mutual}");
            EnvoyProcess feed = own.envoy(
                    "feed",
                    "--service feed --app tcp://%d --inbound 127.0.0.1:%d --listen 127.0.0.1:%d"
                            .formatted(greeter.port(), port, Ports.free()));
            feed.await("a served caller", () -> isGreeted(leaked, port));

            TestCa next = new TestCa(mesh.directory().resolve("next.pem"));
            TestCa.replace(
                    cluster.certificates().resolve("ca.pem"),
                    trusted + Files.readString(mesh.directory().resolve("next.pem")));
            cluster.ca().revoke(cluster.revocations(), leaked);
            feed.await("a refusal although one CA has no list", () -> !isGreeted(leaked, port));
            feed.await("a caller that is not revoked", () -> isGreeted(teller, port));

            cluster.ca().revoke(cluster.revocations(), Instant.now().minusSeconds(60), leaked);
            feed.await("a refusal of every caller", () -> !isGreeted(teller, port));
            assertThat(isGreeted(leaked, port)).isFalse();
            assertThat(mesh.store(0, "status")).contains("proxies refuse all certificates of a CA");

            cluster.ca().revoke(cluster.revocations(), leaked);
            feed.await("a current list", () -> isGreeted(teller, port));
            next.revoke(cluster.revocations());
            feed.await("a refusal although the remaining list is empty", () -> !isGreeted(teller, port));
            assertThat(isGreeted(leaked, port)).isFalse();

            TestCa.replace(cluster.certificates().resolve("ca.pem"), trusted);
            cluster.ca().revoke(cluster.revocations(), leaked);
            feed.await("the renewed list", () -> isGreeted(teller, port));
            assertThat(isGreeted(leaked, port)).isFalse();
        }
    }

    @Test
    void publishedRoutesStopWhenTheirTargetWithdrawsItsConsent() {
        Backend ledger = mesh.backend();
        Backend blog = mesh.backend();
        mesh.register(SecuredMesh.instance("ledger", "1", ledger.port()));
        mesh.register(SecuredMesh.instance("blog", "1", blog.port()));
        mesh.publish("store.traffic", "ledger", "consent: {from: [blog, store.gateway/edge]}");
        mesh.publish("store.traffic", "blog", """
                subsets: {one: {version: 1}}
                routes:
                  - {match: {path: /subset}, target: {service: ledger, subset: one}}
                  - {match: {path: /mirror}, mirror: {service: ledger}}
                  - {target: {service: ledger}}
                """);
        RunningGateway edge = new RunningGateway(mesh, "edge");
        edge.serve("""
                hosts:
                - name: shop.test
                  routes: [{match: {path: /blog}, target: {service: blog}}, {target: {service: ledger}}]
                """);
        caller.await("the route", () -> reached("blog", "/subset") == ledger.port());
        assertThat(Stream.of("/", "/blog").map(path -> reached(edge.get(path)))).containsOnly(ledger.port());

        mesh.publish("store.traffic", "ledger", "consent: {from: [blog]}");
        edge.envoy().await("the end of the gateway's route", () -> reached(edge.get("/")) == 503);
        assertThat(reached(edge.get("/blog"))).isEqualTo(blog.port());
        assertThat(reached("blog", "/")).isEqualTo(ledger.port());

        mesh.publish("store.traffic", "ledger", "consent: {from: []}");
        caller.await("the end of the policy's route", () -> reached("blog", "/") == blog.port());
        assertThat(reached("blog", "/subset")).isEqualTo(blog.port());
        assertThat(caller.admin("/config_dump?resource=dynamic_route_configs")).doesNotContain("request_mirror");
        assertThat(reached("ledger", "/")).isEqualTo(ledger.port());

        mesh.publish("store.traffic", "ledger", "consent: {from: '*'}");
        edge.envoy().await("the route again", () -> reached(edge.get("/blog")) == ledger.port());
        edge.envoy().assertNothingRejected();
        caller.assertNothingRejected();
    }

    @Test
    void quickChangesOfIssuersReachEnvoyAsOneAndFailNoRequest() throws Exception {
        TokenIssuer issuer = new TokenIssuer();
        String token = issuer.bearer("i", "a", "ann", Duration.ofHours(1));
        mesh.register(SecuredMesh.instance("site", "1", mesh.backend().port()));
        RunningGateway gateway = new RunningGateway(mesh, "logins");
        try (KeyServer keys = new KeyServer(issuer)) {
            String yaml = """
                    jwt: vN
                    issuers: {vN: {issuer: i, audience: a, jwksUrl: 'URL'}}
                    hosts:
                    - name: shop.test
                      routes: [{match: {path: /vN}, response: {status: 298}}, {target: {service: site}}]
                    """.replace("URL", keys.url());
            gateway.serve(yaml.replace("N", "0"));
            gateway.envoy()
                    .await(
                            "the keys",
                            () -> gateway.get("/", "authorization", token).status() == 200);
            long start = System.nanoTime();

            for (int version = 1; version <= 20; version++) {
                gateway.change(yaml.replace("N", "" + version));
                assertThat(gateway.get("/", "authorization", token).status()).isEqualTo(200);
            }
            gateway.envoy().await("the last version", () -> {
                int status = gateway.get("/v20", "authorization", token).status();
                assertThat(status).isIn(200, 298);
                return status == 298;
            });

            String reloads = gateway.envoy()
                    .admin("/stats?filter=extension_config_discovery.*jwt.config_reload$")
                    .strip();
            assertThat(Long.parseLong(reloads.substring(reloads.lastIndexOf(' ') + 1)))
                    .as(reloads)
                    .isBetween(
                            2L, 2 + Duration.ofNanos(System.nanoTime() - start).toSeconds() / 10);

            // The listener is removed and returns while its updates are held back.
            gateway.change(yaml.replace("N", "21"));
            mesh.store(0, "gateway delete logins --allow lost-protection");
            gateway.change(yaml.replace("N", "22"));
            gateway.envoy()
                    .await(
                            "the new gateway",
                            () -> gateway.get("/v22", "authorization", token).status() == 298);
            gateway.envoy().assertNothingRejected();
        }
    }
}
