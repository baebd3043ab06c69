package dev.store.server.configuration;

import dev.store.server.configuration.content.secret.SecretsSettings;
import dev.store.server.configuration.release.review.RuleSetup;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.access.AccessModule;
import dev.store.server.keys.setup.SetupModule;
import java.util.List;

/** Application configuration. */
public final class ConfigurationFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(SecretsSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        ConfigModule configuration = new ConfigModule(node.get(DiscoveryModule.class), node.get(AccessModule.class));
        node.add(configuration);
        node.get(SetupModule.class).parts().add(new RuleSetup(configuration::context));
    }
}
