package dev.store.harness;

import java.util.List;

/** A network with all nodes on 127.0.0.1. It needs no privileges, but cannot be partitioned. */
final class LoopbackNetwork implements Network {
    @Override
    public NodeAddress place(String node) {
        return new NodeAddress("127.0.0.1", Ports.free(), Ports.free(), Ports.free(), List.of());
    }

    /** On loopback, a new address is a new set of ports. */
    @Override
    public NodeAddress move(String node) {
        return place(node);
    }

    @Override
    public void leave(String node) {
        // The node's ports are released when its process exits.
    }

    @Override
    public String harnessHost() {
        return "127.0.0.1";
    }

    @Override
    public void close() {
        // Nothing to clean up.
    }
}
