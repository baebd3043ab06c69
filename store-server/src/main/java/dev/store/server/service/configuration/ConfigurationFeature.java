package dev.store.server.service.configuration;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.service.access.AccessModule;
import dev.store.server.service.discovery.DiscoveryModule;
import dev.store.server.settings.SecretsSettings;
import java.util.List;

/** Application configuration. */
public final class ConfigurationFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(SecretsSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new ConfigModule(node.get(DiscoveryModule.class).regions(), node.get(AccessModule.class)));
    }
}
