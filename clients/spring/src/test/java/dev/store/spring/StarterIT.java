package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the starter against real processes, because an embedded node cannot be killed with SIGKILL. */
@Timeout(600)
class StarterIT extends NodeLossScenario {
    private LocalCluster cluster;

    @BeforeEach
    void startCluster(@TempDir Path directory) {
        cluster = new LocalCluster(directory.resolve("cluster"));
    }

    @AfterEach
    void destroyCluster() {
        cluster.close();
    }

    @Test
    void anApplicationIsConfiguredFoundAndKeptUpToDateWhileANodeDies() throws Exception {
        run(cluster.endpoints(), "default");

        assertThat(cluster.run("service", "list")).containsPattern("payments +0 ");
    }

    @Override
    void publish(String entry, String content) {
        cluster.run("config", "publish", entry, content, "--timeout", "1m");
    }

    @Override
    void loseNode() {
        cluster.run("cluster", "kill", "1");
    }
}
