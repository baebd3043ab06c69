package dev.store.server.compat.xds;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.server.compat.xds.v3.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What a proxy must have before it is told more, so that no call finds a hole: new clusters, their endpoints, the routes to them, and
 * only then the end of the old clusters ("make before break").
 */
final class UpdateOrder {
    private final Map<ResourceKind, Exchange> exchanges;

    /** @param exchanges those of one stream */
    UpdateOrder(Map<ResourceKind, Exchange> exchanges) {
        this.exchanges = exchanges;
    }

    /** Whether the client is sent all clusters that there are for it, rather than asking for those that its routes name. */
    boolean followsAllClusters() {
        Exchange clusters = exchanges.get(ResourceKind.CLUSTER);
        return clusters != null && clusters.isAll();
    }

    /** A proxy has no use for routes to clusters whose endpoints it does not know yet: it would refuse the calls. */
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

    /** Whether the proxy goes by the newest routes, and so needs no cluster that only older ones led to. */
    boolean hasNewestRoutes() {
        Exchange routes = exchanges.get(ResourceKind.ROUTES);
        if (routes == null) {
            // One that comes back names all kinds that it follows before it acknowledges any.
            return exchanges.values().stream().allMatch(Exchange::isSettled);
        }
        return routes.isSettled()
                && !routes.hasRefused()
                && !routes.subscription().isDue();
    }

    /** Envoy puts a changed cluster in use when it is sent its endpoints, even the same ones; else only after 15 s. */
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
            throw new IllegalStateException("a cluster that was made here", e);
        }
    }
}
