package dev.store.server.compat.xds.sidecar;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.compat.xds.resource.ResourceName.ServiceKey;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ACKs and NACKs of one proxy's route table, which drive its {@link PolicyIsolation}. Not thread-safe: only the serial
 * task (pump) of the proxy's stream uses it.
 */
public final class RouteTableAcks {
    private record Sent(String nonce, String version, Map<ServiceKey, TrafficVersion> policies) {}

    private PolicyIsolation isolation = new PolicyIsolation();
    private @Nullable Sent sent;
    private String acceptedVersion = "";
    private String rejectedVersion = "";
    private String reason = "";
    private long rejectedAtMs;

    /** The policy to put into the next table. */
    public TrafficVersion choose(ServiceKey service, TrafficVersion current) {
        return isolation.choose(service, current);
    }

    /**
     * Returns whether another table must be tried instead of this one. A table that the proxy has already accepted or
     * rejected is not sent again, so that result is applied here.
     */
    public boolean replayReply(String version, Map<ServiceKey, TrafficVersion> policies) {
        return version.equals(acceptedVersion)
                ? isolation.accepted(policies)
                : version.equals(rejectedVersion) && isolation.rejected(policies, reason, rejectedAtMs);
    }

    /** The proxy has this version from an earlier stream. */
    public void restore(String version) {
        acceptedVersion = version;
    }

    /** A table was sent in the response with this nonce. */
    public void sent(String nonce, String version, Map<ServiceKey, TrafficVersion> policies) {
        sent = new Sent(nonce, version, policies);
    }

    /** A table was sent whose policies are no longer known, so its reply and earlier ones say nothing about them. */
    public void sentOutdated() {
        sent = null;
    }

    /** Implements {@link ProxyResources#onAckOrNack}. */
    public boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        Sent table = sent;
        if (table == null || !nonce.equals(table.nonce)) {
            return false;
        }
        sent = null;
        if (error == null) {
            acceptedVersion = table.version;
            rejectedVersion = "";
            return isolation.accepted(table.policies);
        }
        rejectedVersion = table.version;
        reason = error;
        rejectedAtMs = atMs;
        return isolation.rejected(table.policies, error, atMs);
    }

    /** Starts the search anew if the last table was rejected. */
    public void clearRejection() {
        if (!rejectedVersion.isEmpty()) {
            isolation = new PolicyIsolation();
            rejectedVersion = "";
        }
    }

    /** The policies that the proxy has rejected. */
    public Stream<Rejection> rejections() {
        return isolation.rejections();
    }
}
