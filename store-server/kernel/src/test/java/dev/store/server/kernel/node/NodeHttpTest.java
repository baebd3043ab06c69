package dev.store.server.kernel.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.http.LazyHttpServer;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.HttpSettings;
import dev.store.server.testing.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a node opens its default and its explicitly configured HTTP port. */
@Timeout(60)
class NodeHttpTest {
    private static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

    private final EventLoops loops = new EventLoops();
    private final HttpPort port = new HttpPort(
            new GrpcPort(
                    new ClientSettings(
                            ANY, ANY, 10, 10, Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5)),
                    loops.group(),
                    1 << 20,
                    Authorizer.open()),
            () -> true);
    private final LazyHttpServer server = new LazyHttpServer(port);
    private final NodeHttp http = new NodeHttp(null, server.handover(), loops.group());

    @AfterEach
    void stop() {
        http.close();
        server.close();
        loops.close();
    }

    private void start(Endpoint listen, boolean chosen) throws IOException {
        http.start(port, new HttpSettings(Optional.of(listen), chosen, List.of()));
    }

    @Test
    void theDefaultPortOpensIfItIsFree() throws IOException {
        start(ANY, false);

        assertThat(http.port()).isPositive();
    }

    @Test
    void aPortInUseFailsTheStartOnlyIfItWasConfigured() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoint taken = new Endpoint("127.0.0.1", other.getLocalPort());

            start(taken, false);

            assertThat(http.port()).isZero();
            assertThatThrownBy(() -> start(taken, true))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("http listen address " + taken);
        }
    }
}
