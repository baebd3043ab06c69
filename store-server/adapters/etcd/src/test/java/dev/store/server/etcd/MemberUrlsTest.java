package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.etcd.v3.Member;
import dev.store.server.etcd.v3.MemberListRequest;
import dev.store.server.kernel.settings.TlsMode;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the scheme of member URLs with and without TLS. */
@Timeout(120)
@Tag("slow")
class MemberUrlsTest {
    private static final List<String> HTTPS_MEMBER = List.of("https://n4@127.0.0.1:7431?client=127.0.0.1:7430");

    @Test
    void eachClientGetsUrlsWithItsOwnScheme(@TempDir Path directory) throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        TrustManager trust = ca.ca().toTrustManager();
        try (TestCluster cluster = TestCluster.start(directory, 1, ca.settings("node", "prefer"))) {
            TestCluster.Node node = cluster.node(0);
            String endpoint = node.clientEndpoint();
            ManagedChannel encrypted = Grpc.newChannelBuilder(
                            endpoint,
                            TlsChannelCredentials.newBuilder()
                                    .trustManager(trust)
                                    .build())
                    .build();
            try {
                assertThat(member(encrypted).getClientURLsList()).containsExactly("https://" + endpoint);
            } finally {
                encrypted.shutdownNow();
            }
            assertThat(member(node.channel()).getClientURLsList()).containsExactly("http://" + endpoint);
            assertThat(member(node.channel()).getPeerURLsList()).containsExactly("https://" + node.raftEndpoint());

            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trust}, null);
            HttpClient http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls)
                    .build();
            for (String url : List.of("http://" + endpoint, "https://" + endpoint)) {
                HttpRequest list = HttpRequest.newBuilder(URI.create(url + "/v3/cluster/member/list"))
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
                assertThat(http.send(list, HttpResponse.BodyHandlers.ofString()).body())
                        .contains('"' + url + '"');
            }
        }
    }

    @Test
    void aMemberIsAddedWithAnHttpsUrlOnlyUnderTls() {
        assertThat(MemberUrls.forCurrentCall(TlsMode.REQUIRE)
                        .parse(HTTPS_MEMBER)
                        .getRaftEndpoint())
                .isEqualTo("127.0.0.1:7431");
        assertThatThrownBy(() -> MemberUrls.forCurrentCall(TlsMode.OFF).parse(HTTPS_MEMBER))
                .hasMessageContaining("given member URLs are invalid");
    }

    private static Member member(ManagedChannel channel) {
        return new EtcdStubs(channel)
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembers(0);
    }
}
