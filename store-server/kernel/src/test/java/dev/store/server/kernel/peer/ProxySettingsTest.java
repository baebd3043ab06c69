package dev.store.server.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.ratis.transport.PortProbe;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.testing.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that members connect to each other directly, whatever proxy the JVM is configured with. */
@Timeout(60)
@Isolated("sets the default proxy")
class ProxySettingsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ProxySelector before = ProxySelector.getDefault();
    private final List<Integer> askedPorts = new CopyOnWriteArrayList<>();

    @BeforeEach
    void recordProxyLookups() {
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                askedPorts.add(target.getPort());
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
                // No proxy is ever returned.
            }
        });
    }

    @AfterEach
    void restore() {
        ProxySelector.setDefault(before);
    }

    @Test
    void callsAndProbesDoNotLookForAProxy() throws IOException {
        try (EventLoops loops = new EventLoops();
                ServerSocket member = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                GrpcMembers members = new GrpcMembers(
                        loops.group(),
                        new ClusterGuard(new UUID(0, 1), "n1"),
                        new PeerSettings(TIMEOUT, TIMEOUT, TIMEOUT),
                        null)) {
            String endpoint = "127.0.0.1:" + member.getLocalPort();

            var _ = members.at(endpoint).currentTerm();
            member.accept().close();

            assertThat(PortProbe.refuses(endpoint)).isFalse();
            assertThat(askedPorts).doesNotContain(member.getLocalPort());
        }
    }
}
