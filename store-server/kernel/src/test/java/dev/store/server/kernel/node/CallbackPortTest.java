package dev.store.server.kernel.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.peer.ClusterGuard;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a damaged member can be called at each step of a TLS rollout. */
class CallbackPortTest {
    @ParameterizedTest
    @CsvSource({"accept, accept", "accept, prefer", "prefer, accept", "prefer, require"})
    void respondsInTheProtocolOfTheCaller(String ownMode, String callerMode, @TempDir Path directory)
            throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        Endpoint listen = new Endpoint("127.0.0.1", TestCluster.freePort());
        try (EventLoops loops = new EventLoops();
                NodeTls ownTls = tls(ca, "n1", ownMode);
                NodeTls callerTls = tls(ca, "n2", callerMode);
                GrpcMembers own = members(loops, "n1", ownTls);
                GrpcMembers caller = members(loops, "n2", callerTls);
                Closeable port = CallbackPort.open(listen, own)) {
            assertThatThrownBy(caller.at(listen.toString()).status()::join).hasMessageContaining("has damaged files");
        }
    }

    private static @Nullable NodeTls tls(TestCa ca, String name, String mode) {
        ca.write(name, "CN=" + name, List.of(name + ".member.store"));
        SettingsSources sources = new SettingsSources(null, Map.of(), ca.settings(name, mode));
        return NodeTls.open(TestProduct.PRODUCT.settings(sources).tls(), name);
    }

    private static GrpcMembers members(EventLoops loops, String name, @Nullable NodeTls tls) {
        Duration timeout = Duration.ofMinutes(1);
        return new GrpcMembers(
                loops.group(),
                new ClusterGuard(new UUID(0, 1), name),
                new PeerSettings(timeout, timeout, timeout),
                tls);
    }
}
