package dev.store.server.compat.xds;

import com.google.protobuf.Message;
import dev.store.server.compat.xds.v3.Cluster;
import dev.store.server.compat.xds.v3.ClusterLoadAssignment;
import dev.store.server.compat.xds.v3.Listener;
import dev.store.server.compat.xds.v3.RouteConfiguration;
import dev.store.server.compat.xds.v3.Secret;
import dev.store.server.compat.xds.v3.TypedExtensionConfig;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resource types, in the order in which changes are sent. A resource comes before those that refer to it, so
 * that no route leads to a missing cluster.
 */
enum ResourceKind {
    SECRET("secrets", Secret.getDefaultInstance(), false),
    CLUSTER("clusters", Cluster.getDefaultInstance(), true),
    ENDPOINTS("endpoints", ClusterLoadAssignment.getDefaultInstance(), false),
    LISTENER("listeners", Listener.getDefaultInstance(), true),
    FILTER("filters", TypedExtensionConfig.getDefaultInstance(), false),
    ROUTES("routes", RouteConfiguration.getDefaultInstance(), false);

    private static final String TYPES = "type.googleapis.com/";

    private final String label;
    private final String url;
    private final boolean whole;

    ResourceKind(String label, Message prototype, boolean whole) {
        this.label = label;
        this.url = TYPES + prototype.getDescriptorForType().getFullName();
        this.whole = whole;
    }

    /** The type with this URL; null if Store does not serve it. */
    static @Nullable ResourceKind of(String url) {
        for (ResourceKind kind : values()) {
            if (kind.url.equals(url)) {
                return kind;
            }
        }
        return null;
    }

    /** The name in metrics and command output. */
    String label() {
        return label;
    }

    String url() {
        return url;
    }

    /**
     * Whether a state-of-the-world response must hold all subscribed resources, because clients treat missing ones as
     * deleted.
     */
    boolean isWhole() {
        return whole;
    }
}
