package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpResponse;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ClientCertificate;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.auth.ThirdPartyServices;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestProduct;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.pkitesting.X509Bundle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP port with TLS and client certificates. */
@Timeout(60)
class EncryptedHttpPortTest {
    private static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

    @TempDir
    Path directory;

    /** Records the client certificate of each call that an adapter makes. */
    private static final class Names implements ServerInterceptor {
        private final List<@Nullable String> seen = Collections.synchronizedList(new ArrayList<>());

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String certificate = headers.get(ClientCertificateFilter.HEADER);
            seen.add(
                    certificate == null
                            ? null
                            : ClientCertificate.decode(certificate).userNames().get(0));
            return next.startCall(call, headers);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdk", "boringssl"})
    void onePortServesTlsAndPlainTextAndAdaptersForwardTheCertificate(String provider) throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("n1", "CN=n1", List.of("n1.member.store"));
        ClientSettings settings = new ClientSettings(
                ANY, ANY, 10, 10, Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5));
        Map<String, String> flags = ca.settings("n1", "accept");
        flags.put("tls.provider", provider);
        Names names = new Names();
        try (EventLoops loops = new EventLoops();
                NodeTls tls = NodeTls.open(TestProduct.settings(flags).tls(), "n1");
                HttpServer server = new HttpPort(
                                new GrpcPort(settings, loops.group(), 1 << 20, Authorizer.open())
                                        .check(names)
                                        .add(ThirdPartyServices.open(new HealthStatusManager()
                                                .getHealthService()
                                                .bindService())),
                                () -> true,
                                tls)
                        .add((routes, store) -> routes.add("/ping", (context, request) -> {
                            var _ = HealthGrpc.newFutureStub(store.channelFor(context))
                                    .check(HealthCheckRequest.getDefaultInstance());
                            return HttpResponse.of("pong");
                        }))
                        .start(ANY)) {
            X509Bundle alice = ca.issue("CN=alice", builder -> builder);

            assertThat(get("http", server, ca, null)).isEqualTo("pong");
            assertThat(get("https", server, ca, null)).isEqualTo("pong");
            assertThat(get("https", server, ca, alice)).isEqualTo("pong");
            assertThat(names.seen).containsExactly(null, null, "alice");
        }
    }

    private static String get(String scheme, HttpServer server, TestCa ca, @Nullable X509Bundle who) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        KeyManager[] keys = who == null ? null : who.toKeyManagerFactory().getKeyManagers();
        tls.init(keys, new TrustManager[] {ca.ca().toTrustManager()}, null);
        return HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + server.port() + "/ping"))
                                .build(),
                        BodyHandlers.ofString())
                .body();
    }
}
