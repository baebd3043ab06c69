package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Message;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.Secret;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resource types, in the order in which changes are sent. A resource comes before those that refer to it, so
 * that no route leads to a missing cluster.
 */
public enum ResourceKind {
    SECRET("secrets", Secret.getDefaultInstance(), false),
    CLUSTER("clusters", Cluster.getDefaultInstance(), true),
    ENDPOINTS("endpoints", ClusterLoadAssignment.getDefaultInstance(), false),
    LISTENER("listeners", Listener.getDefaultInstance(), true),
    FILTER("filters", TypedExtensionConfig.getDefaultInstance(), false),
    ROUTES("routes", RouteConfiguration.getDefaultInstance(), false);

    private static final String TYPES = "type.googleapis.com/";

    private final String label;
    private final String url;
    private final boolean fullState;

    ResourceKind(String label, Message prototype, boolean fullState) {
        this.label = label;
        this.url = TYPES + prototype.getDescriptorForType().getFullName();
        this.fullState = fullState;
    }

    /** The type with this URL; null if Store does not serve it. */
    public static @Nullable ResourceKind of(String url) {
        for (ResourceKind kind : values()) {
            if (kind.url.equals(url)) {
                return kind;
            }
        }
        return null;
    }

    /** The name in metrics and command output. */
    public String label() {
        return label;
    }

    public String url() {
        return url;
    }

    /**
     * Whether a state-of-the-world response must hold all subscribed resources, because clients treat missing ones as
     * deleted.
     */
    public boolean needsFullState() {
        return fullState;
    }
}
