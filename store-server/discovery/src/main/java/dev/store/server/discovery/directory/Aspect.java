package dev.store.server.discovery.directory;

import java.util.Locale;

/**
 * A part of a namespace's services that has a revision of its own, so that its caches and waiters ignore the other changes.
 *
 * @param host in lower case; empty unless the kind is {@link Kind#HOST}
 */
public record Aspect(Kind kind, String host) {
    /** Everything. */
    public static final Aspect ALL = new Aspect(Kind.ALL, "");

    /** Which instances and nodes exist, and how they were registered, without their health. It includes those that callers get in a failover. */
    public static final Aspect DEFINITIONS = new Aspect(Kind.DEFINITIONS, "");

    /** The definitions of nodes: their records, and the instances on nodes that have none. */
    public static final Aspect NODES = new Aspect(Kind.NODES, "");

    /** The {@linkplain ServiceDirectory#troubled troubled} services and nodes. */
    public static final Aspect TROUBLE = new Aspect(Kind.TROUBLE, "");

    /** The kinds of aspects. */
    public enum Kind {
        ALL,
        DEFINITIONS,
        NODES,
        TROUBLE,
        HOST
    }

    /** A node's record and its instances, with their health. */
    public static Aspect ofHost(String host) {
        return new Aspect(Kind.HOST, host.toLowerCase(Locale.ROOT));
    }
}
