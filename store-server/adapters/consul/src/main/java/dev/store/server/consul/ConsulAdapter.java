package dev.store.server.consul;

import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import java.util.List;

/** Serves Consul's HTTP API. */
public final class ConsulAdapter extends Adapter {
    public ConsulAdapter() {
        super("consul", "the Consul API");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/v1/");
    }

    @Override
    public void install(Assembly node) {
        DiscoveryModule discovery = node.get(DiscoveryModule.class);
        node.add(new ConsulModule(discovery.known(), discovery.regions()));
    }
}
