package dev.store.api.access;

import dev.store.api.v1.AccessKind;

/** The type of resource that a permission applies to. */
public enum Kind {
    /** The key-value API, including leases and watches. The resource names are keys. */
    KEYS(AccessKind.ACCESS_KIND_KEYS),
    /** Services and their instances. The resource names are service names. */
    SERVICES(AccessKind.ACCESS_KIND_SERVICES),
    /** Configuration entries. The resource names have the form GROUP/NAME. */
    CONFIGURATION(AccessKind.ACCESS_KIND_CONFIGURATION),
    /** Locks, semaphores, elections, barriers and latches, identified by their names. */
    LOCKS(AccessKind.ACCESS_KIND_LOCKS),
    /** Members, snapshots, compaction and metrics. Cluster-wide: has no resource names and no namespace. */
    CLUSTER(AccessKind.ACCESS_KIND_CLUSTER),
    /** Users, roles, tokens and quotas. Cluster-wide: has no resource names and no namespace. */
    ACCESS(AccessKind.ACCESS_KIND_ACCESS),
    /** A resource type that this client version does not know. */
    UNKNOWN(AccessKind.UNRECOGNIZED);

    private final AccessKind proto;

    Kind(AccessKind proto) {
        this.proto = proto;
    }

    static Kind of(AccessKind proto) {
        for (Kind value : values()) {
            if (value.proto == proto) {
                return value;
            }
        }
        return UNKNOWN;
    }

    AccessKind toProto() {
        if (this == UNKNOWN) {
            throw new IllegalArgumentException("kind: UNKNOWN (expected: one that this client knows)");
        }
        return proto;
    }
}
