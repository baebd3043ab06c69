package dev.store.server.service.discovery;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.settings.ChecksSettings;
import dev.store.server.settings.ConsulSettings;
import java.util.List;

/** Service discovery. */
public final class DiscoveryFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(ChecksSettings.SECTION, ConsulSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new DiscoveryModule(node.settings().cluster().region().orElse("")));
    }
}
