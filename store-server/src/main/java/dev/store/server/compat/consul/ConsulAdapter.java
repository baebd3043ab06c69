package dev.store.server.compat.consul;

import dev.store.server.core.module.Adapter;
import dev.store.server.core.module.Assembly;
import dev.store.server.service.discovery.DiscoveryModule;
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
