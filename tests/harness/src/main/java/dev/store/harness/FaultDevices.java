package dev.store.harness;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fault-injection devices and launch options of one node.
 *
 * @param disk its simulated disk, or null if its data is in an ordinary directory
 * @param shim its preloaded library, or null
 * @param raftProxy the proxy in front of its Raft port, or null
 * @param clientProxy the proxy in front of its client port, or null
 * @param patches jars or class directories that precede the distribution on the class path
 * @param productMemory whether the node runs with the product's default memory flags
 */
record FaultDevices(
        @Nullable SimulatedDisk disk,
        @Nullable Shim shim,
        @Nullable FaultProxy raftProxy,
        @Nullable FaultProxy clientProxy,
        List<Path> patches,
        boolean productMemory) {
    static final FaultDevices NONE = new FaultDevices(null, null, null, null, List.of(), false);

    FaultDevices {
        patches = List.copyOf(patches);
    }

    /** Returns a copy for a node that has moved. Existing proxies are replaced by proxies to the new address. */
    FaultDevices moved(String harnessHost, NodeAddress address) {
        closeProxies();
        return new FaultDevices(
                disk,
                shim,
                raftProxy == null ? null : FaultProxy.open(harnessHost, address.host(), address.raftPort()),
                clientProxy == null ? null : FaultProxy.open(harnessHost, address.host(), address.clientPort()),
                patches,
                productMemory);
    }

    void close() {
        closeProxies();
        if (disk != null) {
            disk.close();
        }
    }

    private void closeProxies() {
        if (raftProxy != null) {
            raftProxy.close();
        }
        if (clientProxy != null) {
            clientProxy.close();
        }
    }
}
