package dev.store.server.mesh.xds.sidecar;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ACKs and NACKs of one proxy's route table, which drive its {@link PolicyIsolation}. Not thread-safe: only the serial
 * task (pump) of the proxy's stream uses it.
 */
public final class RouteTableAcks {
    /** Bounds the memory for a proxy that does not reply. */
    private static final int MAX_IN_FLIGHT = 4;

    private record Sent(String nonce, String version, Map<ServiceKey, TrafficVersion> policies) {}

    /** The newest tables that the proxy has not replied to, oldest first. */
    private final Deque<Sent> inFlight = new ArrayDeque<>(1);

    private PolicyIsolation isolation = new PolicyIsolation();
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
        if (inFlight.size() == MAX_IN_FLIGHT) {
            inFlight.remove();
        }
        inFlight.add(new Sent(nonce, version, policies));
    }

    /** A table was sent whose policies are no longer known, so its reply and earlier ones say nothing about them. */
    public void sentOutdated() {
        inFlight.clear();
    }

    /** Implements {@link ProxyResources#onAckOrNack}. */
    public boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        if (inFlight.stream().noneMatch(table -> table.nonce.equals(nonce))) {
            return false;
        }
        Sent table;
        do {
            table = inFlight.remove();
        } while (!table.nonce.equals(nonce));
        // An ACK counts even if a newer table is in flight, because the proxy stays on this table if it rejects that
        // one.
        if (error == null) {
            acceptedVersion = table.version;
            rejectedVersion = "";
            return isolation.accepted(table.policies);
        }
        if (!inFlight.isEmpty()) {
            // The newer table may have corrected the fault.
            return false;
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
