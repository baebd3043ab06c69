package dev.store.harness;

import java.util.List;

/**
 * The network location of a node.
 *
 * @param host its address
 * @param clientPort its port for clients
 * @param raftPort its port for other members
 * @param launch the command prefix that starts a process in the node's network namespace
 */
record NodeAddress(String host, int clientPort, int raftPort, List<String> launch) {
    NodeAddress {
        launch = List.copyOf(launch);
    }
}
