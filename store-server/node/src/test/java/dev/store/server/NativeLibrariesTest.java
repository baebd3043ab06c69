package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.node.StoreServer;
import dev.store.server.node.warmup.WarmUp;
import dev.store.server.testing.SeparateJvm;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which native libraries a node loads, in a separate JVM. */
@Tag("full")
@Timeout(300)
class NativeLibrariesTest {
    @Test
    void aNodeWithoutTlsDoesNotLoadBoringSsl(@TempDir Path directory) throws Exception {
        String mappedFiles = SeparateJvm.run(
                PlainNode.class.getName(),
                directory.toString(),
                String.valueOf(TestCluster.freePort()),
                String.valueOf(TestCluster.freePort()));

        assertThat(mappedFiles).contains("librocksdbjni").doesNotContain("libnetty_tcnative");
    }

    static final class PlainNode {
        private PlainNode() {}

        public static void main(String[] arguments) throws Exception {
            Map<String, String> flags = Map.of(
                    "node.data", arguments[0] + "/data",
                    "client.listen", "127.0.0.1:" + arguments[1],
                    "raft.listen", "127.0.0.1:" + arguments[2],
                    "http.listen", "",
                    "dns.listen", "");
            try (StoreServer server = StoreServer.start(
                    TestProduct.PRODUCT, TestProduct.settings(flags), (reason, cause) -> {}, List.of())) {
                URI.create("http://127.0.0.1:" + server.clientPort() + "/metrics")
                        .toURL()
                        .openStream()
                        .close();
                TestCluster.await("the node", () -> server.replica().info().ready());
                new WarmUp(TestProduct.PRODUCT, server).run(1);
                System.out.println(Files.readString(Path.of("/proc/self/maps")));
            }
            System.exit(0);
        }
    }
}
