package dev.store.compat.differential.zookeeper;

import com.google.common.net.HostAndPort;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.TestInfo;

/** A Store cluster and a real ZooKeeper with the same timers. Start one pair for each test class. */
final class ZooKeeperPair implements AutoCloseable {
    private final Cluster cluster;
    private final RealZooKeeper zooKeeper;
    private final Server real;
    private final Server store;

    private ZooKeeperPair(Cluster cluster, List<Integer> ports, RealZooKeeper zooKeeper) {
        this.cluster = cluster;
        this.zooKeeper = zooKeeper;
        this.real = zooKeeper.server();
        this.store = new Server(ports);
    }

    static ZooKeeperPair start(int nodes, Timing timing) {
        Cluster cluster = Cluster.create(
                nodes,
                Map.of(
                        // An election or a timeout would close connections, which a busy machine must not cause.
                        "raft.election-timeout-min", "3s",
                        "raft.election-timeout-max", "4s",
                        "peer.propose-timeout", "50s",
                        "peer.read-timeout", "50s",
                        "zookeeper.min-session-timeout", timing.minSessionMillis() + "ms",
                        "zookeeper.max-session-timeout", timing.maxSessionMillis() + "ms",
                        "zookeeper.container-check-interval", timing.containerCheckMillis() + "ms"));
        try {
            cluster.nodes().forEach(Node::start);
            List<Integer> ports = cluster.nodes().stream()
                    .map(node ->
                            HostAndPort.fromString(node.zookeeperEndpoint()).getPort())
                    .toList();
            Await.until(Await.TIMEOUT, "the ZooKeeper ports of " + cluster, () -> {
                cluster.nodes().forEach(Node::requireRunning);
                return ports.stream().allMatch(RealZooKeeper::isServing);
            });
            cluster.awaitReady(Await.TIMEOUT);
            return new ZooKeeperPair(
                    cluster, ports, RealZooKeeper.start(cluster.directory().resolve("zookeeper"), timing));
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    Mirror mirror() {
        return new Mirror(real, store);
    }

    /** Closes a mirror, and saves the logs of Store's nodes if it reports a mismatch. They say why a connection was closed. */
    void report(Mirror mirror, TestInfo test) {
        try {
            mirror.close();
        } catch (AssertionError e) {
            cluster.saveLogs(Path.of(
                    "target", "failures", test.getTestMethod().orElseThrow().getName()));
            throw e;
        }
    }

    @Override
    public void close() {
        zooKeeper.close();
        cluster.close();
    }
}
