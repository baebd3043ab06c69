package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.entry;
import static dev.store.server.testing.ConfigCalls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.ConfigGrpc;
import dev.store.server.kernel.auth.NetworkExposure;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.NacosHttp;
import dev.store.server.testing.OneSecuredNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ports with TLS, their exposure, and the setting that serves secrets. */
@Tag("slow")
class NacosTlsTest {
    @Test
    void portsOnOtherAddressesNeedTls() {
        ServerSettings settings = TestProduct.settings(Map.of("nacos.listen", "0.0.0.0:8848"));

        assertThat(NetworkExposure.of(settings).plaintextRefusal().orElseThrow())
                .startsWith("nacos.listen: 0.0.0.0:8848");
    }

    @Test
    void clientsUseTlsAndGetSecretsIfTheyMayRevealThem(@TempDir Path directory) throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        ca.write(
                "node",
                ca.issue(
                        "CN=n1",
                        certificate ->
                                certificate.addSanDnsName("n1.member.store").addSanIpAddress("127.0.0.1")));
        ca.write("pay", "CN=pay", List.of());
        var _ = MasterKeyFile.add(directory.resolve("master.key"));
        Map<String, String> settings = new HashMap<>(ca.settings("node", "require"));
        settings.putAll(Map.of(
                "nacos.listen",
                TestCluster.OWN_PORT,
                "nacos.serve-secrets",
                "true",
                "secrets.key-file",
                directory.resolve("master.key").toString()));
        var credentials = TlsChannelCredentials.newBuilder()
                .trustManager(directory.resolve("ca.crt").toFile())
                .keyManager(
                        directory.resolve("pay.crt").toFile(),
                        directory.resolve("pay.key").toFile())
                .build();
        try (TestCluster cluster = TestCluster.start(directory, 1, settings);
                RpcClient plain = new RpcClient(cluster.node(0));
                RpcClient client = new RpcClient(cluster.node(0).nacosPort(), credentials).setUp("10.0.0.1", "{}")) {
            assertThatThrownBy(() -> plain.ok("ServerCheck", "{}")).isInstanceOf(CompletionException.class);
            assertThat(new NacosHttp(cluster.node(0))
                            .start("GET", "v1/ns/operator/metrics", "")
                            .handle((response, failure) -> failure == null && response.statusCode() == 200)
                            .join())
                    .isFalse();

            TestAccessControl.enforce(cluster.node(0))
                    .role("pay", NacosAccessTest.grants("pay", "g/pay"))
                    .user("pay", "pay");
            publishSecret(cluster.node(0), credentials);
            client.publish("pay", "the certificate names the user");
            client.fails(403, "ConfigQuery", entry("pay-secret", ""));
            assertThat(client.listen("pay-secret", "")).isFalse();

            assertThat(client.as(TestAccessControl.secret("root")).refresh("pay-secret"))
                    .isEqualTo("hunter2");
            client.as("").fails(403, "ConfigQuery", entry("pay-secret", ""));
        }
    }

    private static void publishSecret(TestCluster.Node node, ChannelCredentials credentials) {
        TestCluster.await("the feature level", () -> node.server().replica().featureLevel() >= 9);
        ManagedChannel channel =
                Grpc.newChannelBuilder(node.clientEndpoint(), credentials).build();
        try {
            var _ = OneSecuredNode.as(TestAccessControl.secret("root"), ConfigGrpc.newBlockingStub(channel))
                    .publish(ConfigMessages.release(
                            text("g/pay-secret", "hunter2").setSecret(true)));
        } finally {
            channel.shutdownNow();
        }
    }
}
