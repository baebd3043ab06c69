package dev.store.server.compat.spring;

import dev.store.server.core.module.Core;
import dev.store.server.core.module.Face;
import dev.store.server.core.module.Ports;

/** Spring Cloud Config's HTTP API. */
public final class SpringFace implements Face {
    @Override
    public void open(Core core, Ports ports) {
        CloudPlatform platform = CloudPlatform.detect(System.getenv());
        ports.http()
                .add((routes, store) ->
                        routes.addBelow(SpringService.PATH, "spring", new SpringService(store, platform)));
    }
}
