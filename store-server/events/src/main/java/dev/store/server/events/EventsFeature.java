package dev.store.server.events;

import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;

/** The feed of changes. */
public final class EventsFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(EventsSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new EventsModule());
    }
}
