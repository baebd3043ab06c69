package dev.store.server.compat.dns;

import dev.store.server.core.module.Adapter;
import dev.store.server.core.module.Assembly;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.service.discovery.DiscoveryModule;
import dev.store.server.settings.DnsSettings;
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
