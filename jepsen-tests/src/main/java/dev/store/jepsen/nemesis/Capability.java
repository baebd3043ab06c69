package dev.store.jepsen.nemesis;

import dev.store.harness.NamespaceNetwork;
import dev.store.harness.Shim;
import dev.store.harness.SimulatedDisk;

/** A capability that a fault requires of the machine and the cluster. */
public enum Capability {
    /** Nodes in network namespaces. */
    NAMESPACES,
    /** Nodes on simulated disks. */
    DISKS,
    /** Nodes with the preloaded library for clock and sync faults. */
    SHIMS,
    /** Proxies between the nodes. */
    PROXIES;

    /** The reason why this capability is unavailable on this machine, or an empty string if it is available. */
    public String unavailableReason() {
        return switch (this) {
            case NAMESPACES -> NamespaceNetwork.unavailableReason();
            case DISKS -> SimulatedDisk.unavailableReason();
            case SHIMS -> Shim.unavailableReason();
            case PROXIES -> "";
        };
    }
}
