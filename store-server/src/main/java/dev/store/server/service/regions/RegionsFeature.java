package dev.store.server.service.regions;

import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.service.configuration.ConfigModule;
import dev.store.server.service.discovery.DiscoveryModule;

/** Links to other regions, and the copies of their services and configuration. */
public final class RegionsFeature implements Feature {
    @Override
    public void install(Assembly node) {
        node.add(new RegionsModule(node.get(DiscoveryModule.class), node.get(ConfigModule.class)));
    }
}
