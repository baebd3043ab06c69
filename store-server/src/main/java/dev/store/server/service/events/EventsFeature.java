package dev.store.server.service.events;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;

/** The feed of changes. */
public final class EventsFeature implements Feature {
    @Override
    public void install(Assembly node) {
        node.add(new EventsModule());
    }
}
