package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.raft.v1.Asker;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.peer.v1.StandingRequest;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Tests a cluster of three members that require TLS. */
@Timeout(60)
@Tag("slow")
class EncryptedClusterTest {
    private static final List<String> MEMBERS = List.of("n1.member.store", "n2.member.store", "n3.member.store");

    @TempDir
    static Path directory;

    private static TestCa ca;
    private static TestCa strangers;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        ca = new TestCa(directory, "ca");
        strangers = new TestCa(Files.createDirectory(directory.resolve("strangers")), "ca");
        ca.write("node", "CN=node", MEMBERS);
        ca.revoke("ca.crl");
        Map<String, String> settings = ca.settings("node", "require");
        settings.put("tls.revocations", directory.resolve("ca.crl").toString());
        cluster = TestCluster.start(directory, 3, settings);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static ManagedChannel dial(@Nullable X509Bundle certificate) throws Exception {
        SslContextBuilder tls = GrpcSslContexts.forClient()
                .trustManager(directory.resolve("ca.crt").toFile());
        if (certificate != null) {
            tls.keyManager(certificate.toKeyManagerFactory());
        }
        return NettyChannelBuilder.forTarget(cluster.node(0).clientEndpoint())
                .sslContext(tls.build())
                .build();
    }

    private static long put(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Duration.ofSeconds(20))
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .setValue(ByteString.copyFromUtf8("b")))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static Status asMember(@Nullable X509Bundle certificate) throws Exception {
        ManagedChannel channel = dial(certificate);
        try {
            return catchThrowableOfType(
                            StatusRuntimeException.class,
                            () -> MemberGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(Duration.ofSeconds(20))
                                    .standing(StandingRequest.getDefaultInstance()))
                    .getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void clientsAreServedAndStatusShowsCertificateExpiry() throws Exception {
        ManagedChannel channel = dial(null);
        try {
            assertThat(put(channel)).isPositive();
            var tls = dev.store.api.v1.MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Duration.ofSeconds(20))
                    .status(StatusRequest.getDefaultInstance())
                    .getTls();
            assertThat(tls.getMode()).isEqualTo("require");
            assertThat(Duration.ofMillis(tls.getExpiresAtMs() - System.currentTimeMillis()))
                    .isBetween(Duration.ofDays(89), Duration.ofDays(90));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void replicationLinksNeedTlsAndTheCertificateOfAMember() throws Exception {
        assertThat(isLinkGreeted(null, 'P')).isFalse();
        assertThat(isLinkGreeted(null, 'T')).isFalse();
        assertThat(isLinkGreeted(ca.write("client", "CN=client", List.of("client")), 'T'))
                .isFalse();
        assertThat(isLinkGreeted(strangers.write("foreign", "CN=node", MEMBERS), 'T'))
                .isFalse();
        assertThat(isLinkGreeted(ca.write("member", "CN=node", MEMBERS), 'T')).isTrue();
    }

    private static boolean isLinkGreeted(@Nullable X509Bundle certificate, char mode) throws Exception {
        Endpoint raft = Endpoint.parse(cluster.node(0).raftEndpoint());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificate == null ? null : certificate.toKeyManagerFactory().getKeyManagers(),
                new TrustManager[] {ca.ca().toTrustManager()},
                null);
        try (Socket plain = new Socket(raft.host(), raft.port())) {
            plain.getOutputStream().write(("store-link/1" + mode).getBytes(StandardCharsets.US_ASCII));
            Socket link =
                    mode == 'P' ? plain : tls.getSocketFactory().createSocket(plain, raft.host(), raft.port(), true);
            return link.getInputStream().readNBytes(Integer.BYTES).length == Integer.BYTES;
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void theLeaderReplicatesOverEncryptedLinks() throws Exception {
        Logger senders = (Logger) LoggerFactory.getLogger("dev.store.raft.consensus.ratis.replication.LinkSender");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        senders.addAppender(log);
        senders.setLevel(Level.DEBUG);
        ManagedChannel channel = dial(null);
        try {
            cluster.leader()
                    .server()
                    .replica()
                    .transferLeadership(Asker.getDefaultInstance(), "")
                    .join();
            TestCluster.await("a link to each follower", () -> {
                synchronized (log) {
                    return log.list.stream()
                                    .filter(line -> line.getMessage().endsWith("over a link"))
                                    .filter(line -> cluster.nodes().stream()
                                            .anyMatch(node ->
                                                    line.getFormattedMessage().contains(node.raftEndpoint())))
                                    .count()
                            >= 2;
                }
            });

            long revision = put(channel);

            TestCluster.await(
                    "the write everywhere",
                    () -> cluster.nodes().stream().allMatch(node -> node.revision() >= revision));
        } finally {
            channel.shutdownNow();
            senders.setLevel(null);
            senders.detachAppender(log);
        }
    }

    @Test
    void plainTextIsRejectedWithAReason() throws Exception {
        assertThatThrownBy(() -> cluster.leader().kv().put(PutRequest.getDefaultInstance()))
                .hasMessageContaining("this port takes only connections with TLS (tls.mode: require)");
        try (StoreClient client = StoreClient.builder()
                .endpoints(cluster.leader().clientEndpoint())
                .timeout(Duration.ofSeconds(20))
                .build()) {
            assertThatThrownBy(() -> client.kv().put("a", "b").get())
                    .hasMessageContaining("takes only connections with TLS");
        }
        var response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(
                                        URI.create("http://" + cluster.leader().clientEndpoint() + "/health"))
                                .version(HttpClient.Version.HTTP_1_1)
                                .build(),
                        BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("only connections with TLS");
    }

    /** A client that offers HTTP/2 as well as HTTP/1.1 is not mistaken for a gRPC client. */
    @ParameterizedTest
    @EnumSource
    void httpIsServedOnTheClientPortToo(HttpClient.Version version) throws Exception {
        HttpClient client = encrypted(version);

        assertThat(client.send(http("/health").build(), BodyHandlers.ofString()).body())
                .isEqualTo("{\"health\":\"true\"}");
        // A TLS record holds 16 KiB, and one socket read can return several.
        for (int bytes : new int[] {100, 20_000, 40_000, 100_000, 700_000, 40_000}) {
            String value = Base64.getEncoder().encodeToString(new byte[bytes]);
            HttpRequest put = http("/v3/kv/put")
                    .POST(BodyPublishers.ofString("{\"key\":\"YQ==\",\"value\":\"" + value + "\"}"))
                    .build();
            assertThat(client.send(put, BodyHandlers.ofString()).statusCode())
                    .as("%d bytes", bytes)
                    .isEqualTo(200);
            HttpRequest get = http("/v3/kv/range")
                    .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                    .build();
            assertThat(client.send(get, BodyHandlers.ofString()).body()).contains('"' + value + '"');
        }
    }

    /** The JDK's client pauses between the headers and the body, but other clients do not. */
    @Test
    void aRequestThatComesInOnePieceIsServedWhole() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {ca.ca().toTrustManager()}, null);
        for (int bytes : new int[] {20_000, 40_000, 100_000, 700_000}) {
            String value = Base64.getEncoder().encodeToString(new byte[bytes]);
            String body = "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}";
            String request = "POST /v3/kv/put HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\ncontent-length: "
                    + body.length() + "\r\n\r\n" + body;
            try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", clientPort())) {
                socket.setSoTimeout(10_000);
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                        .as("%d bytes", bytes)
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    private static HttpClient encrypted(HttpClient.Version version) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {ca.ca().toTrustManager()}, null);
        return HttpClient.newBuilder().sslContext(tls).version(version).build();
    }

    private static HttpRequest.Builder http(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + cluster.leader().clientEndpoint() + path))
                .timeout(Duration.ofSeconds(10));
    }

    @Test
    void peerCallsNeedAMemberCertificate() throws Exception {
        X509Bundle alice = ca.issue("CN=alice", builder -> builder.addSanDnsName("alice.example"));
        X509Bundle member = ca.issue("CN=n9", builder -> builder.addSanDnsName("n9.member.store"));
        X509Bundle rogue = strangers.issue("CN=n1", builder -> builder.addSanDnsName("n1.member.store"));

        assertThat(asMember(alice).getDescription()).contains("not a member certificate");
        assertThat(asMember(null).getDescription()).contains("not a member certificate");
        assertThat(asMember(rogue).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        // The certificate is accepted, and the call then fails the cluster check.
        assertThat(asMember(member).getDescription()).contains("cluster of the caller: null");
    }

    @Test
    void theRaftPortNeedsAMemberCertificate() throws Exception {
        assertThat(greetedByRaft(ca.issue("CN=n9", builder -> builder.addSanDnsName("n9.member.store"))))
                .isTrue();
        assertThat(greetedByRaft(ca.issue("CN=alice", builder -> builder.addSanDnsName("alice.example"))))
                .isFalse();
        assertThat(greetedByRaft(strangers.issue("CN=n1", builder -> builder.addSanDnsName("n1.member.store"))))
                .isFalse();
        assertThat(greetedByRaft(null)).isFalse();
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), raftPort())) {
            plain.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(greets(plain.getInputStream())).isFalse();
        }
    }

    private static int raftPort() {
        return port(cluster.node(0).raftEndpoint());
    }

    private static int clientPort() {
        return port(cluster.node(0).clientEndpoint());
    }

    private static int port(String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    private static boolean greetedByRaft(@Nullable X509Bundle certificate) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        KeyManager[] keys =
                certificate == null ? null : certificate.toKeyManagerFactory().getKeyManagers();
        tls.init(keys, new TrustManager[] {ca.ca().toTrustManager()}, null);
        try (SSLSocket socket =
                (SSLSocket) tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), raftPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            return greets(socket.getInputStream());
        }
    }

    private static boolean greets(InputStream in) {
        try {
            return in.read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void stalledHandshakesDoNotBlockOtherClients() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 2_000; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort());
                silent.add(socket);
                if (i % 10 == 0) {
                    // The start of a handshake that never continues.
                    socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1, 0});
                }
            }
            ManagedChannel channel = dial(null);
            assertThat(put(channel)).isPositive();
            channel.shutdownNow();
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void certificatesAreRenewedWithoutAFailedCall() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger failures = new AtomicInteger();
        Thread load = new Thread(() -> {
            while (!done.get()) {
                try {
                    // Use a new connection for each call, so that handshakes also overlap with the reload.
                    ManagedChannel channel = dial(null);
                    put(channel);
                    channel.shutdownNow();
                    calls.incrementAndGet();
                } catch (Exception e) {
                    failures.incrementAndGet();
                }
            }
        });
        load.start();
        BigInteger renewed =
                ca.write("node", "CN=node", MEMBERS).getCertificate().getSerialNumber();
        TestCluster.await("the renewed certificate is presented", () -> shown().equals(renewed));
        int before = calls.get();
        TestCluster.await("calls after it", () -> calls.get() > before + 3);
        done.set(true);
        load.join();
        assertThat(failures.get()).isZero();
    }

    private static BigInteger shown() {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {ca.ca().toTrustManager()}, null);
            try (SSLSocket socket =
                    (SSLSocket) tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), clientPort())) {
                socket.startHandshake();
                return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aRevokedCertificateLosesItsConnectionsAndOpensNoMore() throws Exception {
        X509Bundle mallory = ca.issue("CN=mallory", builder -> builder);
        ManagedChannel open = dial(mallory);
        try {
            assertThat(put(open)).isPositive();
            ca.revoke("ca.crl", mallory);
            TestCluster.await("the connection is closed and cannot be reopened", () -> !puts(open));
            assertThatThrownBy(() -> put(open)).isInstanceOf(StatusRuntimeException.class);
        } finally {
            open.shutdownNow();
        }
    }

    private static boolean puts(ManagedChannel channel) {
        try {
            return put(channel) > 0;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
