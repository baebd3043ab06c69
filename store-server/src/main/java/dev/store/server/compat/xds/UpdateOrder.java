package dev.store.server.compat.xds;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.server.compat.xds.v3.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Orders the updates for a proxy so that no request fails in between ("make before break"): first new clusters, then
 * their endpoints, then the routes to them, and last the removal of old clusters.
 */
final class UpdateOrder {
    private final Map<ResourceKind, Exchange> exchanges;

    /**
     * Creates the ordering.
     *
     * @param exchanges the ACK states of one stream
     */
    UpdateOrder(Map<ResourceKind, Exchange> exchanges) {
        this.exchanges = exchanges;
    }

    /**
     * Whether the client has a wildcard subscription to clusters, as opposed to requesting those that its routes name.
     */
    boolean followsAllClusters() {
        Exchange clusters = exchanges.get(ResourceKind.CLUSTER);
        return clusters != null && clusters.isAll();
    }

    /**
     * Whether routes must wait. A proxy fails calls that are routed to a cluster whose endpoints it does not know yet.
     */
    boolean waitsForClusters(Exchange exchange) {
        Exchange clusters = exchanges.get(ResourceKind.CLUSTER);
        if (exchange.kind() != ResourceKind.ROUTES || clusters == null || !clusters.isAll()) {
            return false;
        }
        Exchange endpoints = exchanges.get(ResourceKind.ENDPOINTS);
        boolean asked = clusters.hasRefused()
                || (endpoints == null
                        ? clusters.subscription().size() == 0
                        : clusters.subscription().names().stream()
                                .allMatch(name -> isAsked(endpoints, name) || clusters.hasRejected(name)));
        // One route table is in flight at a time, so that a rejection is attributed to the right policies.
        return !exchange.isSettled()
                || !clusters.isSettled()
                || !asked
                || (endpoints != null && !endpoints.isSettled());
    }

    private static boolean isAsked(Exchange endpoints, String cluster) {
        Collection<String> names = endpoints.subscription().names();
        return names.contains(cluster) || names.contains(ResourceName.encrypted(cluster));
    }

    /** Whether the proxy has accepted the newest routes, and so no longer needs the clusters of older ones. */
    boolean hasNewestRoutes() {
        Exchange routes = exchanges.get(ResourceKind.ROUTES);
        if (routes == null) {
            // A client that reconnects requests all its resource types before it acknowledges any.
            return exchanges.values().stream().allMatch(Exchange::isSettled);
        }
        return routes.isSettled()
                && !routes.hasRefused()
                && !routes.subscription().isDue();
    }

    /**
     * Sends the endpoints of changed clusters again. Envoy warms a changed cluster until it gets them, even if
     * unchanged, or for 15 s.
     */
    void repeatEndpoints(List<Shape> clusters) {
        Exchange endpoints = exchanges.get(ResourceKind.ENDPOINTS);
        if (endpoints != null) {
            clusters.forEach(cluster -> endpoints.subscription().repeat(endpointsOf(cluster)));
        }
    }

    private static String endpointsOf(Shape cluster) {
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
