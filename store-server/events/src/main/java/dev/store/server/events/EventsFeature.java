package dev.store.server.events;

import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;

/** The feed of changes. */
public final class EventsFeature implements Feature {
    @Override
    public void install(Assembly node) {
        node.add(new EventsModule());
    }
}
