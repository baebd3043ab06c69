package dev.store.server.consul;

import dev.store.server.face.Core;
import dev.store.server.face.Face;
import dev.store.server.face.Ports;

/** Consul's HTTP API. */
public final class ConsulFace implements Face {
    @Override
    public void open(Core core, Ports ports) {
        ports.http()
                .add((routes, store) ->
                        routes.addBelow("/v1/", "consul", new ConsulService(store, ConsulRoutes.all())));
    }
}
