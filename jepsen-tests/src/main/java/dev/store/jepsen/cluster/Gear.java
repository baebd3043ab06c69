package dev.store.jepsen.cluster;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fault-injection devices and launch options of one node.
 *
 * @param disk its simulated disk, or null if its data is in an ordinary directory
 * @param shim its preloaded library, or null
 * @param raftLink the proxy in front of its Raft port, or null
 * @param clientLink the proxy in front of its client port, or null
 * @param patches jars or class directories that precede the distribution on the class path
 * @param productMemory whether the node runs with the product's default memory flags
 */
record Gear(
        @Nullable Disk disk,
        @Nullable Shim shim,
        @Nullable Link raftLink,
        @Nullable Link clientLink,
        List<Path> patches,
        boolean productMemory) {
    static final Gear NONE = new Gear(null, null, null, null, List.of(), false);

    Gear {
        patches = List.copyOf(patches);
    }

    /** Returns a copy for a node that has moved. Existing proxies are replaced by proxies to the new address. */
    Gear moved(String rigHost, Place place) {
        closeLinks();
        return new Gear(
                disk,
                shim,
                raftLink == null ? null : Link.open(rigHost, place.host(), place.raftPort()),
                clientLink == null ? null : Link.open(rigHost, place.host(), place.clientPort()),
                patches,
                productMemory);
    }

    void close() {
        closeLinks();
        if (disk != null) {
            disk.close();
        }
    }

    private void closeLinks() {
        if (raftLink != null) {
            raftLink.close();
        }
        if (clientLink != null) {
            clientLink.close();
        }
    }
}
