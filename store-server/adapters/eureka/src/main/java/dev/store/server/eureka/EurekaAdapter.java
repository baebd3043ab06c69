package dev.store.server.eureka;

import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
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
