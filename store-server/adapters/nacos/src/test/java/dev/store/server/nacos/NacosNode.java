package dev.store.server.nacos;

import dev.store.server.testing.NacosHttp;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that share one node with the ports of Nacos. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class NacosNode {
    private @Nullable TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Map<String, String> all = new HashMap<>(settings(directory));
        all.put("nacos.listen", TestCluster.OWN_PORT);
        cluster = TestCluster.start(directory, 1, all);
    }

    Map<String, String> settings(Path directory) throws IOException {
        return Map.of("nacos.namespaces", "Dev_1=dev");
    }

    @AfterAll
    void stop() {
        Objects.requireNonNull(cluster).close();
    }

    final TestCluster.Node node() {
        return Objects.requireNonNull(cluster).node(0);
    }

    final NacosHttp http() {
        return new NacosHttp(node());
    }
}
