package dev.store.server.regions;

import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;

/** Links to other regions, and the copies of their services and configuration. */
public final class RegionsFeature implements Feature {
    @Override
    public void install(Assembly node) {
        node.add(new RegionsModule(node.get(DiscoveryModule.class), node.get(ConfigModule.class)));
    }
}
