package dev.store.server.mesh.xds.stream;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.server.mesh.xds.gateway.GatewayResources;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.v3.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Orders the updates for a proxy so that no request fails in between ("make before break"): first new clusters, then
 * their endpoints, then the routes to them, and last the removal of old clusters.
 */
final class UpdateOrder {
    private final Map<ResourceKind, AckState> ackStates;

    /** Whether the proxy has listeners from an earlier stream, and so is already serving requests. */
    private boolean resumed;

    /**
     * Creates the ordering.
     *
     * @param ackStates the ACK states of one stream
     */
    UpdateOrder(Map<ResourceKind, AckState> ackStates) {
        this.ackStates = ackStates;
    }

    /** Records that the proxy has listeners from an earlier stream. */
    void markResumed() {
        resumed = true;
    }

    /** Whether the client requests only the clusters that its routes name, as opposed to all clusters (wildcard). */
    boolean requestsClustersByName() {
        AckState clusters = ackStates.get(ResourceKind.CLUSTER);
        return clusters != null && !clusters.isWildcard();
    }

    /**
     * Whether an update must wait. A proxy fails calls that are routed to a cluster whose endpoints it does not know yet.
     */
    boolean waitsForClusters(AckState ackState) {
        AckState clusters = ackStates.get(ResourceKind.CLUSTER);
        if (clusters == null) {
            // An Envoy that reconnects while a cluster is warming requests clusters only after that cluster has its
            // endpoints and secrets.
            return resumed && ackState.kind() != ResourceKind.ENDPOINTS && ackState.kind() != ResourceKind.SECRET;
        }
        if (ackState.kind() == ResourceKind.FILTER) {
            // A new JWT filter has no keys, and refuses tokens unless it can fetch them at once.
            return !clusters.isSettled() && ackState.subscription().names().contains(GatewayResources.JWT_FILTER);
        }
        boolean leadsToClusters = ackState.kind() == ResourceKind.ROUTES
                // A TCP listener names its clusters itself. A proxy asks for its first listeners when its clusters are
                // ready.
                || (ackState.kind() == ResourceKind.LISTENER && (resumed || ackState.hasResponded()));
        if (!leadsToClusters || !clusters.isWildcard()) {
            return false;
        }
        AckState endpoints = ackStates.get(ResourceKind.ENDPOINTS);
        boolean requested = clusters.hasNack()
                || clusters.subscription().names().stream()
                        .allMatch(name -> name.startsWith(ProxyResources.STATIC_CLUSTER)
                                || (endpoints != null && isRequested(endpoints, name))
                                || clusters.hasRejected(name));
        // One route table is in flight at a time, so that a rejection is attributed to the right policies.
        return !ackState.isSettled()
                || !clusters.isSettled()
                || !requested
                || (endpoints != null && !endpoints.isSettled());
    }

    private static boolean isRequested(AckState endpoints, String cluster) {
        Collection<String> names = endpoints.subscription().names();
        return names.contains(cluster) || names.contains(ResourceName.encrypted(cluster));
    }

    /** Whether the proxy has accepted the newest routes and listeners, and so no longer needs the clusters of older ones. */
    boolean hasNewestRoutes() {
        AckState listeners = ackStates.get(ResourceKind.LISTENER);
        if (listeners != null
                && (!listeners.isSettled() || listeners.subscription().isDue())) {
            return false;
        }
        AckState routes = ackStates.get(ResourceKind.ROUTES);
        if (routes == null) {
            // A client that reconnects requests all its resource types before it acknowledges any.
            return ackStates.values().stream().allMatch(AckState::isSettled);
        }
        return routes.isSettled() && !routes.hasNack() && !routes.subscription().isDue();
    }

    /**
     * Sends the endpoints of changed clusters again. Envoy warms a changed cluster until it gets them, even if
     * unchanged, or for 15 s.
     */
    void resendEndpoints(List<VersionedResource> clusters) {
        AckState endpoints = ackStates.get(ResourceKind.ENDPOINTS);
        if (endpoints != null) {
            clusters.forEach(cluster -> endpoints.subscription().resend(endpointsOf(cluster)));
        }
    }

    private static String endpointsOf(VersionedResource cluster) {
        try {
            String named = Cluster.parseFrom(cluster.resource().getValue())
                    .getEdsClusterConfig()
                    .getServiceName();
            return named.isEmpty() ? cluster.name() : named;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a cluster that this member built", e);
        }
    }
}
