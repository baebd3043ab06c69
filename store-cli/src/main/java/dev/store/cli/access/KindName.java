package dev.store.cli.access;

import dev.store.api.v1.AccessKind;

/** The resource types that a permission can apply to. The constant names are the command-line values. */
enum KindName {
    keys(AccessKind.ACCESS_KIND_KEYS),
    services(AccessKind.ACCESS_KIND_SERVICES),
    configuration(AccessKind.ACCESS_KIND_CONFIGURATION),
    locks(AccessKind.ACCESS_KIND_LOCKS),
    cluster(AccessKind.ACCESS_KIND_CLUSTER),
    access(AccessKind.ACCESS_KIND_ACCESS);

    final AccessKind kind;

    KindName(AccessKind kind) {
        this.kind = kind;
    }

    /** Returns whether this type is cluster-wide, and so has neither a namespace nor resource names. */
    boolean isClusterWide() {
        return this == cluster || this == access;
    }

    static String of(AccessKind kind) {
        for (KindName name : values()) {
            if (name.kind == kind) {
                return name.name();
            }
        }
        return "?";
    }
}
