package dev.store.cli.cluster;

import dev.store.cli.call.Endpoint;
import java.nio.file.Path;

/**
 * The name, ports and files of one node of a local cluster.
 *
 * @param number the node number, from 1
 * @param directory the node's directory
 * @param clientPort the first of the node's ports
 */
record LocalNode(int number, Path directory, int clientPort) {
    /** The distance between the ports of consecutive nodes. docs/reference/cli.md lists the ports. */
    static final int PORTS_PER_NODE = 10;

    static final String HOST = "127.0.0.1";

    /** Returns the node's member name. */
    String name() {
        return "node" + number;
    }

    /** Returns the client address. */
    Endpoint endpoint() {
        return new Endpoint(HOST, clientPort);
    }

    /** Returns the Raft address. */
    Endpoint raftEndpoint() {
        return new Endpoint(HOST, clientPort + 1);
    }

    Path config() {
        return directory.resolve("store.yaml");
    }

    Path data() {
        return directory.resolve("data");
    }

    /** Returns the file that receives the process's output. */
    Path log() {
        return directory.resolve("store.log");
    }

    Path pidFile() {
        return directory.resolve("pid");
    }
}
