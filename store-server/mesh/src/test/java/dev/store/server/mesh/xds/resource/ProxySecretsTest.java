package dev.store.server.mesh.xds.resource;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsGrpc;
import dev.store.server.mesh.xds.EnvoyRules;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Secret;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which proxy gets which certificate through SDS, on a member that requires TLS. */
@Timeout(60)
class ProxySecretsTest {
    @TempDir
    static Path directory;

    private static TestCa ca;
    private static TestCluster cluster;
    private static final List<ManagedChannel> connections = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        Files.createDirectory(directory.resolve("proxies"));
        Files.copy(directory.resolve("ca.crt"), directory.resolve("proxies/ca.pem"));
        issue("edge");
        issue("other");
        Map<String, String> settings = ca.settings("node", "require");
        settings.put("tls.proxy-certificates", directory.resolve("proxies").toString());
        cluster = TestCluster.start(directory, 1, settings);
        var _ = TestAccessControl.enforce(cluster.node(0))
                .user("edge", "reader")
                .user("nobody", "reader")
                .user("boss", "administrator");
    }

    @AfterAll
    static void stop() {
        connections.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    private static X509Bundle issue(String name) throws IOException {
        X509Bundle result = ca.issue("CN=" + name, builder -> builder.addSanDnsName(name));
        Files.writeString(directory.resolve("proxies/" + name + "-key.pem"), result.getPrivateKeyPEM());
        Files.writeString(directory.resolve("proxies/" + name + ".pem"), result.getCertificatePathPEM());
        return result;
    }

    /** A channel to the member with a client certificate for this user. */
    private static ManagedChannel as(String user) throws Exception {
        X509Bundle shown = ca.issue("CN=" + user, builder -> builder);
        ManagedChannel connection = NettyChannelBuilder.forTarget(
                        cluster.node(0).clientEndpoint())
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(directory.resolve("ca.crt").toFile())
                        .keyManager(shown.toKeyManagerFactory())
                        .build())
                .build();
        connections.add(connection);
        return connection;
    }

    private static Secret secret(DiscoveryResponse response) {
        return ScriptedClient.as(Secret.class, response.getResources(0));
    }

    @Test
    void aProxyGetsItsOwnCertificateAndItsRenewal() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(as("edge"));
        client.send(ScriptedClient.subscribe(ResourceKind.SECRET, ProxySecrets.CERTIFICATE));
        DiscoveryResponse first = client.next();
        client.send(ScriptedClient.ack(first, ProxySecrets.CERTIFICATE));
        X509Bundle next = issue("edge");
        DiscoveryResponse second = client.next();

        assertThat(EnvoyRules.violations(first.getResources(0))).isEmpty();
        assertThat(secret(second)
                        .getTlsCertificate()
                        .getPrivateKey()
                        .getInlineBytes()
                        .toStringUtf8())
                .isEqualTo(next.getPrivateKeyPEM())
                .isNotEqualTo(secret(first)
                        .getTlsCertificate()
                        .getPrivateKey()
                        .getInlineBytes()
                        .toStringUtf8());
        client.disconnect();
    }

    @Test
    void aCallerWithoutACertificateFileGetsOnlyTheCaBundle() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(as("nobody"));
        client.send(ScriptedClient.subscribe(
                ResourceKind.SECRET,
                ProxySecrets.CERTIFICATE,
                ProxySecrets.CA_BUNDLE,
                "other",
                "../proxies/other",
                "ca"));

        DiscoveryResponse response = client.next();
        assertThat(response.getResourcesCount()).isOne();
        assertThat(secret(response)
                        .getValidationContext()
                        .getTrustedCa()
                        .getInlineBytes()
                        .toStringUtf8())
                .isEqualTo(Files.readString(directory.resolve("ca.crt")));
        client.disconnect();
    }

    @Test
    void aDumpShowsTheCertificateWithoutItsKey() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(as("edge"));
        client.send(ScriptedClient.subscribe(ResourceKind.SECRET, ProxySecrets.CERTIFICATE, ProxySecrets.CA_BUNDLE));
        var _ = client.next();

        var dump = XdsGrpc.newBlockingStub(as("boss"))
                .dump(XdsDumpRequest.newBuilder().setNode("test").build());

        assertThat(dump.getResourcesList()).extracting(each -> each.getKind()).containsOnly("secrets");
        assertThat(dump.toString()).contains("certificate_chain").doesNotContain("private_key");
        client.disconnect();
    }
}
