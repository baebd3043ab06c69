package dev.store.server.consul.catalog;

import dev.store.server.consul.request.ConsulRequest;
import java.util.Comparator;

/**
 * The sort key of a node, instance or check. Consul sorts by node and then by id, without regard to letter case. Store measures no
 * round-trip times, so {@code ?near=} only puts the named node first.
 */
record CatalogOrder(boolean far, String node, String id) implements Comparable<CatalogOrder> {
    private static final Comparator<CatalogOrder> ORDER = Comparator.comparing(CatalogOrder::far)
            .thenComparing(CatalogOrder::node, String.CASE_INSENSITIVE_ORDER)
            .thenComparing(CatalogOrder::id, String.CASE_INSENSITIVE_ORDER);

    static CatalogOrder of(ConsulRequest request, String node, String id) {
        return new CatalogOrder(!node.equalsIgnoreCase(first(request)), node, id);
    }

    /** The node that the request wants first; empty if there is none. */
    static String first(ConsulRequest request) {
        String near = request.params().text("near");
        return near.equals("_agent") || near.equals("_ip") ? request.callerAddress() : near;
    }

    @Override
    public int compareTo(CatalogOrder other) {
        return ORDER.compare(this, other);
    }
}
