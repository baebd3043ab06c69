package dev.store.server.compat.eureka;

import dev.store.server.core.module.Adapter;
import dev.store.server.core.module.Assembly;
import dev.store.server.service.discovery.DiscoveryModule;
import java.util.List;

/** Serves Eureka's API. */
public final class EurekaAdapter extends Adapter {
    public EurekaAdapter() {
        super("eureka", "the Eureka API");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/eureka/");
    }

    @Override
    public void install(Assembly node) {
        node.add(new EurekaModule(node.get(DiscoveryModule.class).known()));
    }
}
