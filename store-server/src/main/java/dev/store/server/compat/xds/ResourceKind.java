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
 * Kinds of resources, in the order in which changes are sent: what others refer to comes first, so that no route leads to a cluster
 * that is not there.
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

    /** Null for what Store has nothing of. */
    static @Nullable ResourceKind of(String url) {
        for (ResourceKind kind : values()) {
            if (kind.url.equals(url)) {
                return kind;
            }
        }
        return null;
    }

    /** What people call it. */
    String label() {
        return label;
    }

    String url() {
        return url;
    }

    /** Whether an answer must hold all that is subscribed: clients take what is missing for deleted. */
    boolean isWhole() {
        return whole;
    }
}
