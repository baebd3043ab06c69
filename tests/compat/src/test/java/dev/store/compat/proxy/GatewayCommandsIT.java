package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code store gateway} and {@code --wait} while a real Envoy runs the gateway. */
@Timeout(600)
class GatewayCommandsIT {
    private static final String USER = "commands-gateway";
    private static final String ACCEPTED = "accepted by 1 of 1 client";

    private final int port = Ports.free();

    private static String gateway(String action, int... ports) {
        StringBuilder text = new StringBuilder(
                "gateway: edge\nidentity: " + USER + "\nhost: {name: '*', route: {" + action + "}}\nlisteners:\n");
        for (int each : ports) {
            text.append("- {address: 127.0.0.1, port: ").append(each).append("}\n");
        }
        return text.toString();
    }

    private static String apply(SecuredMesh mesh, int exitCode, String command, String yaml) throws IOException {
        // As an editor on Windows saves it.
        Files.writeString(mesh.directory().resolve("file.yaml"), "\uFEFF" + yaml.replace("\n", "\r\n"));
        return mesh.store(exitCode, command + " -f file.yaml");
    }

    private int status() {
        return RawHttp.get(port, "shop.test", "/").status();
    }

    @Test
    void aGatewayHasDryRunsHistoryDiffsRollbacksAndCanaryReleases() throws IOException {
        try (SecuredMesh mesh = new SecuredMesh("gateway-versions")) {
            mesh.publish("store.gateway", "edge", gateway("response: {status: 201}", port));
            EnvoyProcess envoy = mesh.envoy(USER, "--gateway edge --label track=early");
            envoy.await("version 1", () -> status() == 201);
            String second = gateway("response: {status: 202}", port);

            assertThat(apply(mesh, 0, "gateway apply --dry-run", second)).contains("+host", "202");
            assertThat(status()).isEqualTo(201);
            assertThat(apply(mesh, 0, "gateway apply --wait 2m -m second", second))
                    .contains("version 2", ACCEPTED);
            envoy.await("version 2", () -> status() == 202);
            assertThat(mesh.store(0, "gateway history edge")).contains("second");
            assertThat(mesh.store(0, "gateway diff edge"))
                    .containsPattern("-host.*201")
                    .containsPattern("\\+host.*202");
            assertThat(mesh.store(0, "gateway rollback edge --wait 2m")).contains("version 3", ACCEPTED);
            envoy.await("version 3", () -> status() == 201);
            assertThat(mesh.store(0, "traffic explain --gateway edge /")).contains("responds: status 201");
            mesh.store(0, "config gray start store.gateway/edge \"" + second + "\" --for-label track=early");
            envoy.await("the canary version", () -> status() == 202);
            mesh.store(0, "config gray abort store.gateway/edge");
            envoy.await("the stable version", () -> status() == 201);
            assertThat(mesh.store(0, "gateway delete edge --wait 2m")).contains(ACCEPTED);
            envoy.await("a closed port", () -> status() == 0);
        }
    }

    @Test
    void badInputOfAnotherTeamIsRefusedAndDoesNotAffectARunningGateway() throws IOException {
        try (SecuredMesh mesh = new SecuredMesh("gateway-neighbours")) {
            String fixed = "response: {status: 201}";
            mesh.publish("store.gateway", "edge", gateway(fixed, port));
            mesh.envoy(USER, "--gateway edge").await("version 1", () -> status() == 201);
            int free = Ports.free();
            Map<String, String> mistakesByPath = Map.of(
                    "listeners[0]", gateway(fixed, port),
                    "routes[0].jwt", gateway(fixed + ", jwt: absent", free),
                    "routes[0].target", gateway("target: {service: absent}", free),
                    "certificate",
                            gateway(fixed, free).replace("port:", "protocol: https, port:") + "certificate: absent");

            for (var mistake : mistakesByPath.entrySet()) {
                String yaml = mistake.getValue().replace("gateway: edge", "gateway: other");
                assertThat(apply(mesh, 5, "gateway apply", yaml)).contains(mistake.getKey());
                assertThat(status()).isEqualTo(201);
            }
        }
    }

    @Test
    void waitFailsIfEnvoyRejectsAGatewayOrAPolicyAndTrafficContinues() throws IOException {
        try (SecuredMesh mesh = new SecuredMesh("gateway-rejections")) {
            int taken = mesh.backend().port();
            String toWeb = "target: {service: web}";
            mesh.register(SecuredMesh.instance("web", "1", taken));
            mesh.publish("store.gateway", "edge", gateway(toWeb, port));
            // This Envoy has the default limit for regular expressions, so it rejects some that Store accepts.
            Path bootstrap = mesh.bootstrap(USER, "--gateway edge");
            Files.writeString(bootstrap, Files.readString(bootstrap).replace(": 1000000", ": 100"));
            mesh.envoy(bootstrap).await("version 1", () -> status() == 200);
            String longMatch = "match: {pathRegex: '/[0-9a-f]{200}'}";

            assertThat(apply(mesh, 1, "gateway apply --wait 2m", gateway(toWeb, port, taken)))
                    .contains("rejected by 1 of 1 client", "Address already in use");
            assertThat(status()).isEqualTo(200);
            assertThat(apply(mesh, 1, "gateway apply --wait 2m", gateway(longMatch + ", " + toWeb, port)))
                    .contains("RE2 program size");
            assertThat(status()).isEqualTo(200);
            assertThat(mesh.store(0, "gateway rollback edge 1 --wait 2m")).contains(ACCEPTED);
            assertThat(apply(mesh, 1, "traffic apply web --wait 2m", "route: {" + longMatch + ", timeout: 1s}"))
                    .contains("traffic policy of gateway-rejections/web", "RE2 program size");
            assertThat(status()).isEqualTo(200);
            assertThat(apply(mesh, 0, "gateway apply --wait 2m", gateway(toWeb + ", name: new", port)))
                    .contains(ACCEPTED);
        }
    }
}
