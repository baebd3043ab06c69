package dev.store.server.mesh.xds.sidecar;

import dev.store.api.v1.XdsClient;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources that are built for one proxy as a whole, as opposed to those that describe one service. Only the serial task
 * (pump) of the proxy's stream calls these methods.
 */
public interface ProxyResources {
    /** The prefix of the names of clusters that are not services and need no endpoints from xDS. No service can have such a name. */
    String STATIC_CLUSTER = "store+";

    /** The namespaces whose services and policies affect the resources. The set may change with {@link #invalidate}. */
    Set<String> namespaces();

    /** Services, policies or permissions may have changed. */
    void invalidate();

    /** The names of the listeners that the proxy should have now. */
    Set<String> listeners();

    /** The names of the clusters that the listeners and routes lead to. */
    Set<String> clusters();

    /** Whether this object builds a route table or filter of this name. It always builds the listeners and the static clusters. */
    boolean owns(ResourceKind kind, String name);

    /** A resource that this object builds; null if there is none of this name now. */
    @Nullable
    VersionedResource resource(ResourceKind kind, String name);

    /**
     * A listener; null if there is none of this name now.
     *
     * @param previousVersion the version that the proxy has; empty for none
     */
    default @Nullable VersionedResource listener(String name, String previousVersion) {
        return resource(ResourceKind.LISTENER, name);
    }

    /** Whether a listener needs a route table. */
    default boolean hasRouteTable() {
        return true;
    }

    /** Whether the JWT filter fetches keys from a URL. */
    default boolean fetchesKeys() {
        return false;
    }

    /** Whether filters have parts that only older routes need. */
    default boolean hasPreviousFilters() {
        return false;
    }

    /** The proxy has the newest routes. Drops the parts of filters that only older routes needed. */
    default void dropPreviousFilters() {}

    /** The proxy has this version of a route table from an earlier stream. */
    default void restoreRoutes(String name, String version) {}

    /** A route table was sent in the response with this nonce. */
    default void sentRoutes(String name, String nonce) {}

    /**
     * Applies the proxy's ACK or NACK of route tables, and returns whether the resources must be planned again.
     *
     * @param error null for an ACK
     */
    default boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        return false;
    }

    /** Whether the resources were planned with the policy of a service, even if no cluster leads to that service. */
    default boolean uses(ServiceKey service) {
        return false;
    }

    /**
     * Adds the service that the proxy serves, and the parts of policies that it cannot apply.
     *
     * @param nodeInfo the proxy's current properties
     * @param about selects the services to describe
     */
    default void describe(XdsClient.Builder description, NodeInfo nodeInfo, Predicate<ResourceName> about) {}

    /** The policies that the proxy has rejected. */
    default Stream<Rejection> rejections() {
        return Stream.empty();
    }
}
