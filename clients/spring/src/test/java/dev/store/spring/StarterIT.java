package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.CliCluster;
import dev.store.harness.Distribution;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the starter against real processes, because an embedded node cannot be killed with SIGKILL. */
@Timeout(600)
class StarterIT extends NodeLossScenario {
    private CliCluster cluster;

    @BeforeEach
    void startCluster() {
        cluster = CliCluster.start(Distribution.find().home(), false);
    }

    @AfterEach
    void destroyCluster() {
        cluster.close();
    }

    @Test
    void anApplicationIsConfiguredFoundAndKeptUpToDateWhileANodeDies() throws Exception {
        run(String.join(",", cluster.endpoints()), "default");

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
