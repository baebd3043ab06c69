package dev.store.bench.compare;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.EtcdCluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.cluster.ZookeeperCluster;
import dev.store.bench.etcd.EtcdSession;
import dev.store.bench.load.Connections;
import dev.store.bench.store.StoreSession;
import dev.store.bench.workload.Session;
import dev.store.bench.zookeeper.ZookeeperSession;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A system under test: how its cluster is started, and which protocol the load uses. */
public enum SystemUnderTest {
    /** etcd, over its own protocol. */
    ETCD("etcd, three processes, " + EtcdCluster.OPTIONS + ", otherwise defaults; load over etcd's protocol") {
        @Override
        Cluster start(Path home) {
            return EtcdCluster.start(NODES);
        }

        @Override
        Session open(List<String> endpoints, int connections) {
            return new EtcdSession(new Connections(endpoints, connections, THREADS));
        }
    },
    /** Store, over etcd's protocol. */
    STORE_ETCD("Store, three processes, defaults; load over etcd's protocol, with the same client code as for etcd") {
        @Override
        Cluster start(Path home) {
            return LocalCluster.start(home, NODES, "");
        }

        @Override
        Session open(List<String> endpoints, int connections) {
            return new EtcdSession(new Connections(endpoints, connections, THREADS));
        }
    },
    /** Store, over its own API. */
    STORE("Store, three processes, defaults; load over its own API") {
        @Override
        Cluster start(Path home) {
            return LocalCluster.start(home, NODES, "");
        }

        @Override
        Session open(List<String> endpoints, int connections) {
            return new StoreSession(new Connections(endpoints, connections, THREADS));
        }
    },
    /** ZooKeeper, through its asynchronous Java client. */
    ZOOKEEPER("ZooKeeper, three processes, " + ZookeeperCluster.OPTIONS
            + ", otherwise defaults; load through its asynchronous Java client") {
        @Override
        Cluster start(Path home) {
            return ZookeeperCluster.start(NODES);
        }

        @Override
        Session open(List<String> endpoints, int connections) {
            return new ZookeeperSession(endpoints, connections);
        }
    },
    /** Store, over ZooKeeper's protocol. */
    STORE_ZOOKEEPER("Store, three processes, defaults; load over ZooKeeper's protocol, with the same client code as for"
            + " ZooKeeper") {
        @Override
        Cluster start(Path home) {
            return LocalCluster.startForZookeeperClients(home, NODES);
        }

        @Override
        Session open(List<String> endpoints, int connections) {
            return new ZookeeperSession(endpoints, connections);
        }
    };

    static final int NODES = 3;
    /** Event loops shared by all gRPC connections. ZooKeeper's client has its own two threads per connection. */
    private static final int THREADS = 2;

    private final String description;

    SystemUnderTest(String description) {
        this.description = description;
    }

    /** Starts a fresh cluster. */
    abstract Cluster start(Path home);

    /** Opens connections to a cluster, spread over its nodes. */
    Session open(Cluster cluster, int connections) {
        return open(cluster.endpoints(), connections);
    }

    /** Opens connections, spread over some nodes. */
    abstract Session open(List<String> endpoints, int connections);

    /** Returns the name used on the command line and in results. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a description of the configuration, for reports. */
    String description() {
        return description;
    }

    /** Returns the system with this label. */
    public static SystemUnderTest of(String label) {
        return Arrays.stream(values())
                .filter(peer -> peer.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("system: \"" + label + "\" (expected: one of "
                        + Arrays.stream(values()).map(SystemUnderTest::label).collect(Collectors.joining(", ")) + ")"));
    }
}
