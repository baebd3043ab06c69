package dev.store.server.dns;

import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;

/** Serves DNS. */
public final class DnsAdapter extends Adapter {
    public DnsAdapter() {
        super("dns", "DNS");
    }

    @Override
    public List<SettingsSection> settings() {
        return List.of(DnsSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        DiscoveryModule discovery = node.get(DiscoveryModule.class);
        node.add(new DnsModule(discovery.known(), discovery.regions()));
    }
}
