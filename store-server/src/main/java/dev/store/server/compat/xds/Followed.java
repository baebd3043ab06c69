package dev.store.server.compat.xds;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client's subscription to one resource. There can be thousands, so each holds only references to shared data. */
final class Followed implements Proxies.Follower {
    private final ResourceName name;
    private final Subscription by;
    private final Consumer<Followed> told;

    /** The version that the client has. Only touched by the pump of its stream. */
    private @Nullable Shape sent;

    /**
     * Creates the subscription.
     *
     * @param told is called, on another thread, when the resource may have changed
     */
    Followed(ResourceName name, Subscription by, Consumer<Followed> told) {
        this.name = name;
        this.by = by;
        this.told = told;
    }

    ResourceName name() {
        return name;
    }

    Subscription subscription() {
        return by;
    }

    @Nullable
    Shape sent() {
        return sent;
    }

    void sent(@Nullable Shape shape) {
        sent = shape;
    }

    @Override
    public void changed() {
        told.accept(this);
    }
}
