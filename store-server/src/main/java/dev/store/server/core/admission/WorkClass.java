package dev.store.server.core.admission;

import java.util.regex.Pattern;

/** The classes of work, from the one that a full member refuses last to the one that it refuses first. */
public enum WorkClass {
    /** Calls between members. */
    MEMBER,
    /** Renewals of instances, checks, leases and sessions. */
    HEARTBEAT,
    /** Status, membership, snapshots and logins, and the calls with which a client gives something up. */
    ADMINISTRATION,
    /** Writes and reads. */
    CHANGE,
    /** Watches, subscriptions and other calls that may wait for a long time. */
    SUBSCRIPTION;

    private static final Pattern HEARTBEAT_METHODS =
            Pattern.compile(".*/(Heartbeat(Stream)?|UpdateCheck|(Lease)?KeepAlive|RenewLock)");
    private static final Pattern SUBSCRIPTION_METHODS = Pattern.compile(
            ".*/(Watch.*|Observe.*|Subscribe|.*AggregatedResources|Lock|Campaign|.*Barrier|AwaitLatch)");
    private static final Pattern ADMINISTRATION_METHODS = Pattern.compile(
            ".*\\.(Maintenance|Cluster|Access|Auth|Quotas|Health)/.*|.*/(Deregister|(Lease)?Revoke|Unlock|Resign)");

    private static final Pattern HEARTBEAT_ROUTES =
            Pattern.compile("PUT /v1/(agent/check/(pass|warn|fail|update)|session/renew)/.*"
                    + "|PUT /eureka/(v2/)?apps/[^/]+/[^/]+/?" + "|POST /v3(beta)?/lease/keepalive"
                    + "|POST /api/v1/[^/]+/(heartbeat(-stream)?|update-check|keep-alive|renew-lock)");
    private static final Pattern ADMINISTRATION_ROUTES =
            Pattern.compile("GET /(health|metrics|(livez|readyz|startupz)(/.*)?|v1/status/.*)"
                    + "|PUT /v1/(agent/service/deregister|session/destroy)/.*|DELETE /eureka/.*"
                    + "|POST /(v3|v3beta|api/v1)/(maintenance|cluster|auth|access)/.*");

    /** The class of a public gRPC method, by its full name. */
    public static WorkClass ofMethod(String method) {
        if (HEARTBEAT_METHODS.matcher(method).matches()) {
            return HEARTBEAT;
        }
        if (SUBSCRIPTION_METHODS.matcher(method).matches()) {
            return SUBSCRIPTION;
        }
        return ADMINISTRATION_METHODS.matcher(method).matches() ? ADMINISTRATION : CHANGE;
    }

    /** The class of an HTTP request, such as {@code GET /readyz}. */
    public static WorkClass ofRoute(String route) {
        if (HEARTBEAT_ROUTES.matcher(route).matches()) {
            return HEARTBEAT;
        }
        return ADMINISTRATION_ROUTES.matcher(route).matches() ? ADMINISTRATION : CHANGE;
    }

    /** Whether this work is served over the limits for connections and HTTP requests. */
    public boolean isVital() {
        return compareTo(ADMINISTRATION) <= 0;
    }
}
