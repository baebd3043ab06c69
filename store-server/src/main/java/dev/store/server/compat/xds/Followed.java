package dev.store.server.compat.xds;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One resource that one client follows. Thousands of them may be in memory, so they hold nothing that others share. */
final class Followed implements Proxies.Follower {
    private final ResourceName name;
    private final Subscription by;
    private final Consumer<Followed> told;

    /** What the client has. Only touched by the pump of its stream. */
    private @Nullable Shape sent;

    /** @param told is told, on another thread, that what the resource shows may have changed */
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
