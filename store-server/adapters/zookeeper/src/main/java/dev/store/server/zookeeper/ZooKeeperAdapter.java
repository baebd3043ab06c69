package dev.store.server.zookeeper;

import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.keys.imports.ImportModule;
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
