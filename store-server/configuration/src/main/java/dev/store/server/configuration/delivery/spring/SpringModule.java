package dev.store.server.configuration.delivery.spring;

import dev.store.server.configuration.content.spring.SecretMarks;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;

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
