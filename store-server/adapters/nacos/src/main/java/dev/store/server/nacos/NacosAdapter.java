package dev.store.server.nacos;

import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.access.AccessModule;
import java.util.List;

/** Serves the clients of Nacos, if {@code nacos.listen} is set. */
public final class NacosAdapter extends Adapter {
    public NacosAdapter() {
        super("nacos", "the protocols of Nacos");
    }

    @Override
    public List<SettingsSection> settings() {
        return List.of(NacosSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        if (node.settings().get(NacosSettings.class).listen().isPresent()) {
            node.add(new NacosModule(
                    node.get(AccessModule.class), node.get(DiscoveryModule.class), node.get(ConfigModule.class)));
        }
    }
}
