package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.raft.access.AccessTable;
import dev.store.server.etcd.v3.AuthDisableRequest;
import dev.store.server.etcd.v3.AuthGrpc;
import dev.store.server.kernel.auth.NetworkExposure;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import dev.store.server.testing.TestProduct;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a node serves other machines only with TLS and enforced access control. {@code PackagesIT} does so with a process. */
@Tag("slow")
class NetworkExposureTest {
    private static final String OPT_OUT = "node.insecure-network";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "client.listen, 192.0.2.1:1, off",
        "raft.listen, 192.0.2.1:1, accept",
        "http.listen, 0.0.0.0:1, prefer",
        "zookeeper.listen, [::]:1, off"
    })
    void aPortWithoutRequiredTlsIsRefusedBeforeAnyDataIsWritten(String port, String address, String tls) {
        ServerSettings refused = settings(tls, Map.of(port, address));

        assertThatThrownBy(() -> StoreServer.start(TestProduct.PRODUCT, refused, (_, _) -> {}, List.of()))
                .hasMessageContainingAll(port + ": " + address, "tls.mode: require", OPT_OUT)
                .isInstanceOfSatisfying(
                        StartFailure.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.BAD_SETTINGS));
        assertThat(refused.node().data()).doesNotExist();

        NetworkExposure withTls = NetworkExposure.of(settings("require", Map.of(port, address)));
        assertThat(withTls.plaintextRefusal()).isEmpty();
        assertThat(withTls.isOpen(AccessTable.empty().with(AccessMode.ACCESS_MODE_OBSERVE)))
                .isTrue();

        NetworkExposure trusted = NetworkExposure.of(settings(tls, Map.of(port, address, OPT_OUT, "true")));
        assertThat(trusted.plaintextRefusal()).isEmpty();
        assertThat(trusted.deniesAll(AccessTable.empty())).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "http://login.test/keys, true",
        "http://192.0.2.1:80, true",
        "http://localhost:private@login.test/private, true",
        "http://user:private@127.0.0.1/keys, false",
        "https://login.test/keys, false",
        "http://localhost/keys, false",
        "http://[::1]:80/keys, false"
    })
    void keysAndCredentialsTravelWithoutTlsOnlyOnLoopback(String url, boolean refused) throws IOException {
        String providers = Files.writeString(
                        directory.resolve("providers.yaml"),
                        "providers:\n- {name: a, audience: b, issuer: '" + url + "', local-users: true}")
                .toString();
        for (Map<String, String> used : List.of(
                Map.of("access.providers", providers),
                Map.of("access.jwt-keys", url, "access.jwt-issuer", "http://name.test", "access.jwt-audience", "a"),
                Map.of("tracing.endpoint", url, "tracing.headers", "headers.txt"))) {
            Optional<String> refusal = NetworkExposure.of(settings("off", used)).plaintextRefusal();
            assertThat(refusal.isPresent()).as("%s", used).isEqualTo(refused);
            assertThat(refusal.orElse("")).doesNotContain("private");
        }
    }

    @Test
    void theOptOutIsAudited() throws IOException {
        Path audit = directory.resolve("audit.log");
        TestCluster.start(directory, 1, Map.of(OPT_OUT, "true", "audit.file", audit.toString()))
                .close();

        assertThat(Files.readAllLines(audit))
                .singleElement()
                .asString()
                .contains("\"act\"", "system:settings", OPT_OUT);
    }

    @Test
    void loopbackAndDisabledAdaptersNeedNothing() {
        NetworkExposure local = NetworkExposure.of(settings(
                "off",
                Map.of(
                        "client.listen", "localhost:1",
                        "raft.listen", "[::1]:2",
                        "http.listen", "127.0.0.9:3",
                        "zookeeper.listen", "0.0.0.0:4",
                        "adapters.zookeeper", "false")));

        assertThat(local.plaintextRefusal()).isEmpty();
        assertThat(local.deniesAll(AccessTable.empty())).isFalse();
    }

    /** The DNS port is the one that can be exposed without TLS. */
    @Test
    void anExposedMemberStopsInAnOpenClusterAndKeepsASecuredOneSecured() throws IOException {
        Map<String, String> exposed = Map.of("dns.listen", "0.0.0.0:0");
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of())) {
            Node member = cluster.follower();

            member.stop();
            cluster.restart(member, exposed);

            assertThatThrownBy(() -> member.kv().get(GetRequest.getDefaultInstance()))
                    .hasMessageContaining("serves no client until access control is enforced");
            TestCluster.await("the refusal", () -> member.fatal() != null);
            assertThat(member.fatal()).contains("dns.listen: 0.0.0.0:0", "store access mode enforce", OPT_OUT);
            assertThat(member.ready()).isFalse();

            // The member's own copy of the mode is now outdated.
            member.stop();
            TestAccessControl.enforce(cluster.leader());
            cluster.restart(member, exposed);
            cluster.awaitReady();

            Channel root = TestAccessControl.enforce(member).as("root");
            for (AccessMode mode : List.of(AccessMode.ACCESS_MODE_OFF, AccessMode.ACCESS_MODE_OBSERVE)) {
                SetAccessModeRequest request =
                        SetAccessModeRequest.newBuilder().setMode(mode).build();
                assertThatThrownBy(() -> AccessGrpc.newBlockingStub(root).setAccessMode(request))
                        .hasMessageContaining(OPT_OUT);
            }
            assertThatThrownBy(
                            () -> AuthGrpc.newBlockingStub(root).authDisable(AuthDisableRequest.getDefaultInstance()))
                    .hasMessageContaining(OPT_OUT);
            assertThat(member.fatal()).isNull();
        }
    }

    private ServerSettings settings(String tls, Map<String, String> more) {
        Map<String, String> flags = new HashMap<>(more);
        flags.put("node.data", directory.resolve("data").toString());
        flags.put("tls.mode", tls);
        if (!tls.equals("off")) {
            flags.putAll(Map.of("tls.certificate", "n1.pem", "tls.key", "n1-key.pem", "tls.authorities", "ca.pem"));
        }
        return TestProduct.settings(flags);
    }
}
