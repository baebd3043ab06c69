package dev.store.server.compat.spring;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.spring.SecretMarks;

/** The server module that serves Spring Cloud Config's HTTP API. */
public final class SpringModule implements ServerModule {
    @Override
    public void open(ServerContext context, Ports ports) {
        CloudPlatform platform = CloudPlatform.detect(System.getenv());
        ports.http()
                .add((routes, store) ->
                        routes.addBelow(SpringService.PATH, SecretMarks.VIA, new SpringService(store, platform)));
    }
}
