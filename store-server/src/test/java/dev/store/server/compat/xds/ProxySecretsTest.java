package dev.store.server.compat.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsGrpc;
import dev.store.server.compat.xds.v3.DiscoveryResponse;
import dev.store.server.compat.xds.v3.Secret;
import dev.store.server.testing.TestAuthority;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestRights;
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
    static Path folder;

    private static TestAuthority authority;
    private static TestCluster cluster;
    private static final List<ManagedChannel> connections = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        authority = new TestAuthority(folder, "ca");
        authority.write("node", "CN=node", List.of("n1.member.store"));
        Files.createDirectory(folder.resolve("proxies"));
        Files.copy(folder.resolve("ca.crt"), folder.resolve("proxies/ca.pem"));
        issue("edge");
        issue("other");
        Map<String, String> settings = authority.settings("node", "require");
        settings.put("tls.proxy-certificates", folder.resolve("proxies").toString());
        cluster = TestCluster.start(folder, 1, settings);
        var unused = TestRights.enforce(cluster.node(0))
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
        X509Bundle made = authority.issue("CN=" + name, builder -> builder.addSanDnsName(name));
        Files.writeString(folder.resolve("proxies/" + name + "-key.pem"), made.getPrivateKeyPEM());
        Files.writeString(folder.resolve("proxies/" + name + ".pem"), made.getCertificatePathPEM());
        return made;
    }

    /** A channel to the member with a client certificate for this user. */
    private static ManagedChannel as(String user) throws Exception {
        X509Bundle shown = authority.issue("CN=" + user, builder -> builder);
        ManagedChannel connection = NettyChannelBuilder.forTarget(
                        cluster.node(0).clientEndpoint())
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(folder.resolve("ca.crt").toFile())
                        .keyManager(shown.toKeyManagerFactory())
                        .build())
                .build();
        connections.add(connection);
        return connection;
    }

    private static Secret secret(DiscoveryResponse answer) {
        return ScriptedClient.as(Secret.class, answer.getResources(0));
    }

    @Test
    void aProxyIsHandedItsOwnCertificateAndTheNextOneAsSoonAsItIsThere() throws Exception {
        var client = ScriptedClient.whole(as("edge"));
        client.send(ScriptedClient.ask(ResourceKind.SECRET, ProxySecrets.CERTIFICATE));
        DiscoveryResponse first = client.next();
        client.send(ScriptedClient.acknowledge(first, ProxySecrets.CERTIFICATE));
        X509Bundle next = issue("edge");
        DiscoveryResponse second = client.next();

        assertThat(EnvoyRules.broken(first.getResources(0))).isEmpty();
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
        client.leave();
    }

    @Test
    void whoHasNoneGetsNoneWhateverHeAsksFor() throws Exception {
        var client = ScriptedClient.whole(as("nobody"));
        client.send(ScriptedClient.ask(
                ResourceKind.SECRET,
                ProxySecrets.CERTIFICATE,
                ProxySecrets.AUTHORITIES,
                "other",
                "../proxies/other",
                "ca"));

        assertThat(client.next().getResourcesCount()).isZero();
        client.leave();
    }

    @Test
    void peopleSeeThatThereIsACertificateAndNotItsKey() throws Exception {
        var client = ScriptedClient.whole(as("edge"));
        client.send(ScriptedClient.ask(ResourceKind.SECRET, ProxySecrets.CERTIFICATE, ProxySecrets.AUTHORITIES));
        var unused = client.next();

        var dump = XdsGrpc.newBlockingStub(as("boss"))
                .dump(XdsDumpRequest.newBuilder().setNode("test").build());

        assertThat(dump.getResourcesList()).extracting(each -> each.getKind()).containsOnly("secrets");
        assertThat(dump.toString()).contains("certificate_chain").doesNotContain("private_key");
        client.leave();
    }
}
