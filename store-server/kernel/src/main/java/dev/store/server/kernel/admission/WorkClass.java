package dev.store.server.kernel.admission;

/**
 * The classes of work, from the one that a full member refuses last to the one that it refuses first. Each gRPC method and each HTTP
 * route declares its class where it is bound.
 */
public enum WorkClass {
    /** Calls between members. */
    MEMBER,
    /** Renewals of instances, checks, leases and sessions. */
    HEARTBEAT,
    /** Status, membership, snapshots and logins, and the calls with which a client gives something up. */
    ADMINISTRATION,
    /** The writes after which a client sends heartbeats. They rank with the other changes. */
    REGISTRATION,
    /** Other writes, and reads. */
    CHANGE,
    /** Watches, subscriptions and other calls that may wait for a long time. */
    SUBSCRIPTION;

    /** Whether this work is served over the limit for connections. */
    public boolean isVital() {
        return compareTo(ADMINISTRATION) <= 0;
    }
}
