package dev.store.server.discovery.regions;

/** The limits of links, imports and failover policies; see docs/reference/limits.md. */
public final class RegionLimits {

    /** The links of a cluster. */
    public static final int LINKS = 32;

    /** The imports of a cluster. An import is what one namespace copies from one region. */
    public static final int IMPORTS = 256;

    /** The service names of one import, and its groups. */
    public static final int SELECTION = 100;

    /** The configuration entries that one call adds to an import. */
    public static final int ENTRIES = 50_000;

    /** The detached groups whose homes a cluster stores. */
    public static final int HOMES = 10_000;

    /** The failover targets of a service. */
    public static final int FAILOVER_TARGETS = 16;

    /** The services for which one service is a standby. */
    public static final int STANDBY_USERS = 100;

    private RegionLimits() {}
}
