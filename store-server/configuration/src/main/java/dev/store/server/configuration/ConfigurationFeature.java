package dev.store.server.configuration;

import dev.store.server.configuration.content.secret.SecretsSettings;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.access.AccessModule;
import java.util.List;

/** Application configuration. */
public final class ConfigurationFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(SecretsSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new ConfigModule(node.get(DiscoveryModule.class), node.get(AccessModule.class)));
    }
}
