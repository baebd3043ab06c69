package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Port;
import dev.store.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a real Envoy reaches TCP services, named ports and instances with ordinary TLS. */
@Timeout(600)
class ProxyTargetsIT {
    private static final int HTTP = Ports.free();
    private static final int REDIS = Ports.free();
    private static final int PRIMARY = Ports.free();
    private static final int POSTGRES = Ports.free();

    private static SecuredMesh mesh;
    private static EnvoyProcess envoy;

    @BeforeAll
    static void start() {
        mesh = new SecuredMesh("targets");
        envoy = mesh.envoy(
                "targets-caller",
                "--listen 127.0.0.1:%d --tcp %d=redis --tcp %d=sessions --tcp %d=postgres --zone a"
                        .formatted(HTTP, REDIS, PRIMARY, POSTGRES));
    }

    @AfterEach
    void nothingWasRejected() {
        envoy.assertNothingRejected();
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    private static Redis redis(String service, String name) {
        Redis redis = mesh.redis();
        assertThat(Redis.call(redis.port(), "SET name " + name)).isEqualTo("+OK");
        mesh.register(SecuredMesh.instance(service, name, redis.port()));
        return redis;
    }

    private static Set<String> replies(Supplier<String> call) {
        return Stream.generate(call).limit(10).collect(Collectors.toSet());
    }

    @Test
    void redisConnectionsAreBalancedAndSkipADeadInstance() {
        Redis first = redis("redis", "a");
        redis("redis", "b");
        Supplier<String> name = () -> Redis.call(REDIS, "GET name");
        envoy.await("both instances", () -> replies(name).equals(Set.of("a", "b")));

        first.close();

        assertThat(replies(name)).containsExactly("b");
    }

    @Test
    void postgresConnectionsAreBalancedAndSkipADeadInstance(@TempDir Path directory) throws IOException {
        Supplier<String> port = () -> Postgres.query(POSTGRES, "show port");
        try (Postgres survivor = new Postgres(directory)) {
            mesh.register(SecuredMesh.instance("postgres", "a", survivor.port()));
            try (Postgres other = new Postgres(directory)) {
                mesh.register(SecuredMesh.instance("postgres", "b", other.port()));
                envoy.await(
                        "both instances", () -> replies(port).equals(Set.of("" + survivor.port(), "" + other.port())));
            }

            assertThat(replies(port)).containsExactly("" + survivor.port());
        }
    }

    @Test
    void connectionsFollowTheTagOfThePrimary() {
        Redis first = redis("sessions", "a");
        Redis second = redis("sessions", "b");
        Supplier<String> name = () -> Redis.call(PRIMARY, "GET name");
        mesh.register(SecuredMesh.instance("sessions", "a", first.port()).addTags("primary"));
        mesh.publish(
                "store.traffic",
                "sessions",
                "subsets: {primary: {tags: [primary]}}\nroute: {target: {subset: primary}}");
        envoy.await("the first primary", () -> replies(name).equals(Set.of("a")));

        mesh.register(SecuredMesh.instance("sessions", "a", first.port()));
        mesh.register(SecuredMesh.instance("sessions", "b", second.port()).addTags("primary"));

        envoy.await("the second primary", () -> replies(name).equals(Set.of("b")));
    }

    /** The port of the instance that responds, or else the status. */
    private static int reached(String service, String path) {
        RawHttp.Head response = RawHttp.get(HTTP, service, path);
        return response.status() == 200 ? Integer.parseInt(response.header("instance")) : response.status();
    }

    @Test
    void aRouteNamesAPortOfItsTarget() {
        int main = mesh.backend().port();
        int admin = mesh.backend().port();
        mesh.register(SecuredMesh.instance("web", "1", main)
                .addPorts(Port.newBuilder().setName("admin").setNumber(admin)));
        mesh.publish("store.traffic", "web", """
                routes:
                  - {match: {path: /admin}, target: {port: admin}}
                  - {match: {path: /typo}, target: {port: amdin}}
                """);

        envoy.await("the named port", () -> reached("web", "/admin") == admin);
        assertThat(reached("web", "/")).isEqualTo(main);
        assertThat(reached("web", "/typo")).isEqualTo(503);
    }

    @Test
    void ordinaryTlsVerifiesTheNameAndTheCa() throws GeneralSecurityException {
        Path caFile = mesh.directory().resolve("bank-ca.pem");
        TestCa ca = new TestCa(caFile);
        try (Backend bank = new Backend(
                ca.context(ca.issue(mesh.directory(), "bank", "bank.test")).getServerSocketFactory())) {
            mesh.register(SecuredMesh.instance("bank", "1", bank.port()));
            mesh.publish("store.traffic", "bank", """
                    routes:
                      - {match: {path: /name}, target: {tls: {serverName: other.test, ca: FILE}}}
                      - {match: {path: /system}, target: {tls: {serverName: bank.test}}}
                      - {match: {path: /store}, target: {tls: {serverName: bank.test, ca: store}}}
                      - {target: {tls: {serverName: bank.test, ca: FILE}}}
                    """.replace("FILE", caFile.toString()));

            envoy.await("a verified call", () -> reached("bank", "/") == bank.port());
            assertThat(List.of("/name", "/system", "/store"))
                    .map(path -> reached("bank", path))
                    .containsOnly(503);
        }
    }

    @Test
    void aMissingCaFileFailsOnlyItsOwnTarget() {
        try (SecuredMesh other = new SecuredMesh("targets-missing-ca")) {
            int port = Ports.free();
            int backend = other.backend().port();
            other.register(SecuredMesh.instance("broken", "1", backend));
            other.publish(
                    "store.traffic", "broken", "route: {target: {tls: {ca: " + other.directory() + "/missing.pem}}}");
            EnvoyProcess proxy = other.envoy("targets-caller", "--listen 127.0.0.1:" + port);
            proxy.await("a failed call", () -> RawHttp.get(port, "broken", "/").status() == 503);

            other.register(SecuredMesh.instance("web", "1", backend));

            proxy.await("a new service", () -> RawHttp.get(port, "web", "/").status() == 200);
        }
    }

    @Test
    void aRetryLeavesTheZoneOfADeadInstance() {
        int remote = mesh.backend().port();
        mesh.register(SecuredMesh.instance("zoned", "1", Ports.free()).setZone("a"));
        mesh.register(SecuredMesh.instance("zoned", "2", remote).setZone("b"));
        mesh.publish("store.traffic", "zoned", "retry: {attempts: 2}\nejection: {maxPercent: 0}");
        envoy.await("the policy", () -> reached("zoned", "/") == remote);

        assertThat(replies(() -> "" + reached("zoned", "/"))).containsExactly("" + remote);
    }
}
