package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ReadConsistency;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.PeerProcess;
import dev.store.harness.TlsConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades a member of the previous release that serves the network without TLS or without access control. */
@Timeout(600)
class InsecureUpgradeIT {
    private static final String OPT_OUT = "node.insecure-network";
    private static final int BAD_SETTINGS = 2;

    private final Path previous = PeerProcess.directory("store-release").resolve("lib");
    private final Path current = Distribution.find().lib();

    @Test
    void theMemberRefusesToStartAndItsDataStaysUsable() {
        try (Cluster cluster = Cluster.create(1, Map.of())) {
            Node node = cluster.node("n1");
            GuideInstallation.listenOnAllAddresses(node);
            node.useJars(previous);
            node.start();
            node.client().putUntilAcknowledged("greeting", "hello");
            assertThat(node.terminate(Await.TIMEOUT)).isZero();

            requireRefusal(node, "tls.mode is not require");
            // To learn the access mode, the node must open its data and win an election.
            TlsConfig.settings().forEach(node::set);
            requireRefusal(node, "access control is not enforced");

            requireData(node, previous);
            node.set("tls.mode", "off");
            node.set(OPT_OUT, "true");
            requireData(node, current);
        }
    }

    private void requireRefusal(Node node, String reason) {
        node.useJars(current);
        node.start();
        assertThat(node.awaitExit(Await.TIMEOUT)).as(node.logTail(20)).isEqualTo(BAD_SETTINGS);
        assertThat(node.logTail(Integer.MAX_VALUE).lines())
                .anySatisfy(line -> assertThat(line).contains(reason, OPT_OUT));
    }

    private static void requireData(Node node, Path jars) {
        node.useJars(jars);
        node.start();
        Await.until(Await.TIMEOUT, "a ready member", () -> {
            node.requireRunning();
            return node.client().isReady();
        });
        assertThat(node.client()
                        .get("greeting", ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                        .toString())
                .contains("hello");
        assertThat(node.terminate(Await.TIMEOUT)).isZero();
    }
}
