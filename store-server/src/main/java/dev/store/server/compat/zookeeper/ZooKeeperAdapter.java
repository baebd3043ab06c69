package dev.store.server.compat.zookeeper;

import dev.store.server.core.module.Adapter;
import dev.store.server.core.module.Assembly;
import dev.store.server.core.settings.SettingsSection;
import dev.store.server.service.discovery.DiscoveryModule;
import dev.store.server.service.imports.ImportModule;
import dev.store.server.settings.ZooKeeperSettings;
import java.util.List;

/** Serves ZooKeeper's protocol. */
public final class ZooKeeperAdapter extends Adapter {
    public ZooKeeperAdapter() {
        super("zookeeper", "ZooKeeper's protocol");
    }

    @Override
    protected List<String> grpcPrefixes() {
        return List.of("store.v1.Znodes/");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/api/v1/znodes/");
    }

    @Override
    public List<SettingsSection> settings() {
        return List.of(ZooKeeperSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        DiscoveryModule discovery = node.get(DiscoveryModule.class);
        node.add(new ZooKeeperModule(
                node.settings().get(ZooKeeperSettings.class),
                discovery.known(),
                discovery::writer,
                node.get(ImportModule.class)::serveZnodes));
    }
}
