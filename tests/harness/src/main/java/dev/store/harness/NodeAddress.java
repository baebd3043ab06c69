package dev.store.harness;

import java.util.List;

/**
 * The network location of a node.
 *
 * @param host its address
 * @param clientPort its port for clients
 * @param raftPort its port for other members
 * @param zookeeperPort its port for ZooKeeper's clients
 * @param launch the command prefix that starts a process in the node's network namespace
 */
record NodeAddress(String host, int clientPort, int raftPort, int zookeeperPort, List<String> launch) {
    NodeAddress {
        launch = List.copyOf(launch);
    }
}
