package dev.store.server.node.runtime;

import java.security.Security;

/**
 * The lifetime of resolved host names in this process. The JDK and gRPC each cache a name for 30 seconds by default, so a
 * member that moved could be dialed at its old address for a minute.
 */
public final class DnsCache {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String SECONDS = "2";

    private DnsCache() {}

    /** Shortens both caches, unless the operator has configured them. Must run before the first lookup. */
    public static void shorten() {
        // The JDK reads a security property, and gRPC a system property of the same name.
        if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(TTL, SECONDS);
        }
        if (System.getProperty(TTL) == null) {
            System.setProperty(TTL, SECONDS);
        }
    }
}
