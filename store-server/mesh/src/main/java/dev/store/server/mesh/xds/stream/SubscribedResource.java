package dev.store.server.mesh.xds.stream;

import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client's subscription to one resource. There can be thousands, so each holds only references to shared data. */
final class SubscribedResource implements XdsClientRegistry.Subscriber {
    private final ResourceName name;
    private final XdsSubscription subscription;
    private final Consumer<SubscribedResource> listener;

    /** The version that the client has. Only touched by the pump of its stream. */
    private @Nullable VersionedResource sent;

    /**
     * Creates the subscription.
     *
     * @param listener is called, on another thread, when the resource may have changed
     */
    SubscribedResource(ResourceName name, XdsSubscription subscription, Consumer<SubscribedResource> listener) {
        this.name = name;
        this.subscription = subscription;
        this.listener = listener;
    }

    ResourceName name() {
        return name;
    }

    /** Whether the resource is built for a proxy as a whole, and not for one service. */
    boolean isProxyWide() {
        return name.service().isEmpty();
    }

    XdsSubscription subscription() {
        return subscription;
    }

    @Nullable
    VersionedResource sent() {
        return sent;
    }

    void sent(@Nullable VersionedResource versioned) {
        sent = versioned;
    }

    @Override
    public void changed() {
        listener.accept(this);
    }
}
