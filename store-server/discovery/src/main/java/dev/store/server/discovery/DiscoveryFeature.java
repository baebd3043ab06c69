package dev.store.server.discovery;

import dev.store.server.discovery.directory.ConsulSettings;
import dev.store.server.discovery.failover.PolicySetup;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.request.ChecksSettings;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.setup.SetupModule;
import java.util.List;

/** Service discovery. */
public final class DiscoveryFeature implements Feature {
    @Override
    public List<SettingsSection> settings() {
        return List.of(ChecksSettings.SECTION, ConsulSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        DiscoveryModule discovery =
                new DiscoveryModule(node.settings().cluster().region().orElse(""));
        node.add(discovery);
        node.get(SetupModule.class)
                .parts()
                .add(new PolicySetup(new FailoverTargets(discovery.regions(), discovery.known())));
    }
}
