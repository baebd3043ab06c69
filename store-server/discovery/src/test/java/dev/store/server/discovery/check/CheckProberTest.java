package dev.store.server.discovery.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckTls;
import dev.store.api.v1.GrpcCheck;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpCheck;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.TcpCheck;
import dev.store.server.discovery.request.ActiveCheck;
import dev.store.server.discovery.request.CheckId;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.kernel.settings.AddressRange;
import dev.store.server.testing.Fuzz;
import dev.store.server.testing.TestCa;
import io.grpc.Server;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests single probes of active checks against servers on loopback. */
@Timeout(120)
class CheckProberTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HostResolver names = new HostResolver(InetAddress::getAllByName, System::nanoTime);
    private final CheckProber prober =
            new CheckProber(List.of(new AddressRange(InetAddress.getLoopbackAddress(), 32)), loops, names);

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        names.close();
        var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private CheckProber.Result probe(int port, Check.Builder check) {
        Instance instance = Instance.newBuilder().setAddress("127.0.0.1").build();
        CheckId id = new CheckId("default", InstanceKey.of(instance), "c");
        return prober.probe(new ActiveCheck(
                        id,
                        instance,
                        check.setPortNumber(port).setTimeoutMs(60_000).build(),
                        1))
                .join();
    }

    @Test
    void checksUseTheJdkBecauseBoringSslRejectsSomeKeyTypes() {
        Instance instance = Instance.getDefaultInstance();
        CheckId id = new CheckId("default", InstanceKey.of(instance), "c");
        for (Check.Builder check : List.of(
                Check.newBuilder().setGrpc(GrpcCheck.getDefaultInstance()),
                Check.newBuilder().setTcp(TcpCheck.getDefaultInstance()))) {
            assertThat(new ProbeTls().context(new ActiveCheck(id, instance, check.build(), 1)))
                    .isInstanceOf(JdkSslContext.class);
        }
    }

    @Test
    void aCertificateIsVerifiedUnlessTheCheckSkipsThat() throws IOException {
        X509Bundle certificate = new TestCa(directory, "ca").issue("CN=other", builder -> builder);
        SslContextBuilder tls =
                SslContextBuilder.forServer(certificate.getKeyPair().getPrivate(), certificate.getCertificatePath());
        Server grpc = NettyServerBuilder.forAddress(ANY_PORT)
                .sslContext(GrpcSslContexts.configure(tls).build())
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        try {
            for (Check.Builder check : List.of(
                    Check.newBuilder().setGrpc(GrpcCheck.getDefaultInstance()),
                    Check.newBuilder().setTcp(TcpCheck.getDefaultInstance()))) {
                assertThat(probe(grpc.getPort(), check.setTls(CheckTls.getDefaultInstance()))
                                .status())
                        .isEqualTo(HealthStatus.HEALTH_STATUS_CRITICAL);
                CheckProber.Result skipped =
                        probe(grpc.getPort(), check.setTls(CheckTls.newBuilder().setSkipVerify(true)));
                assertThat(skipped.status()).as(skipped.output()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
            }
        } finally {
            grpc.shutdownNow();
        }
    }

    @Test
    void aRedirectIsFollowedOnTheAddressOfTheInstanceOnly() throws IOException {
        HttpServer server = HttpServer.create(ANY_PORT, 0);
        int port = server.getAddress().getPort();
        List<String> requests = new CopyOnWriteArrayList<>();
        server.createContext("/", exchange -> {
            String location = exchange.getRequestURI().getQuery();
            requests.add(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath() + " "
                            + exchange.getRequestHeaders().getFirst("X-Key") + " "
                            + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.getResponseHeaders().set("Location", String.valueOf(location));
            exchange.sendResponseHeaders(location == null ? 204 : 307, -1);
            exchange.close();
        });
        server.start();
        HttpCheck.Builder http = HttpCheck.newBuilder()
                .setMethod("POST")
                .setBody("ping")
                .addHeaders(HttpHeader.newBuilder().setName("X-Key").setValue("k"))
                .setFollowRedirects(true);
        try {
            assertThat(probe(port, Check.newBuilder().setHttp(http.setPath("/a/b?c")))
                            .output())
                    .isEqualTo("HTTP 204");
            assertThat(probe(port, Check.newBuilder().setHttp(http.setPath("/?http://elsewhere.invalid:" + port)))
                            .output())
                    .contains("not followed: a check connects only");
            assertThat(requests).containsExactly("POST /a/b k ping", "POST /a/c k ping", "POST / k ping");
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "/status?parts=db|queue > /status?parts=db%7Cqueue",
                "all parts > /a%7Cb/all%20parts",
                "/x[1]?full=100%#top > /x%5B1%5D?full=100%25",
                "/Ã¤ > /%C3%A4",
                "http://localhost/up > /up",
                "//10.0.0.7/up > /up"
            })
    void aLocationOnTheSameHostIsFollowedAsServersWriteIt(String location, String path) throws HttpTarget.Refused {
        HttpTarget first = new HttpTarget(
                "pay.internal",
                80,
                false,
                HttpCheck.newBuilder().setPath("/a|b/c").build());

        HttpTarget next = first.follow(new HttpProbe.Redirect(302, location), List.of("10.0.0.7"));

        assertThat(next.authority() + next.request().getPath()).isEqualTo("pay.internal:80" + path);
    }

    static Stream<String> looseResponses() {
        return Stream.of(
                "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
                "HTTP/1.0 200\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nSet-Cookie: " + "a".repeat(100_000) + "\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nX-Folded: a\r\n b\r\nX Spaced: c\r\n\r\nok",
                "HTTP/1.1 100 Continue\n\nHTTP/1.1 200 OK\n\nok");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("looseResponses")
    void aResponseThatConsulAcceptsPasses(String response) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> served = thread.submit(() -> {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
                    client.shutdownOutput();
                    return client.getInputStream().readAllBytes();
                }
            });

            assertThat(probe(server.getLocalPort(), Check.newBuilder().setHttp(HttpCheck.getDefaultInstance()))
                            .output())
                    .isEqualTo("HTTP 200: ok");
            served.get();
        }
    }

    @Test
    void anyLocationLeadsToTheSameHostOrNowhere() {
        HttpTarget first = new HttpTarget("::1", 80, false, HttpCheck.getDefaultInstance());
        assertThatThrownBy(() -> first.follow(new HttpProbe.Redirect(302, "//[::11111111111.]"), List.of()))
                .hasMessage("it is no HTTP URL");
        Fuzz.damage(List.of("https://[::1]:8443/a?b#c", "../ä/./b?c=d", "//[::1]/", "?a", "mailto:a"), location -> {
            // A header arrives as bytes, so it cannot hold half of a surrogate pair.
            String header = new String(location.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            try {
                HttpTarget next = first.follow(new HttpProbe.Redirect(302, header), List.of());
                assertThat(next.host()).isEqualTo("::1");
                assertThat(next.request().getPath()).matches("/[!-~]*");
            } catch (HttpTarget.Refused e) {
                assertThat(e).hasMessageMatching("it is no HTTP URL|a check connects only.*");
            }
        });
    }
}
