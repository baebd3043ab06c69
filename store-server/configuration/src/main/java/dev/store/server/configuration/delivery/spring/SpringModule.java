package dev.store.server.configuration.delivery.spring;

import dev.store.server.configuration.ConfigModule;
import dev.store.server.configuration.content.spring.SecretMarks;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;

/** The server module that serves Spring Cloud Config's HTTP API. */
public final class SpringModule implements ServerModule {
    private final ConfigModule configuration;

    SpringModule(ConfigModule configuration) {
        this.configuration = configuration;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        CloudPlatform platform = CloudPlatform.detect(System.getenv());
        ConfigView view = configuration.context().view();
        EntryCache cache = new EntryCache();
        ports.http().add((routes, store) -> {
            EntryReader.Dependencies entries =
                    new EntryReader.Dependencies(store, view, context.records(), context.authorizer(), cache);
            routes.addBelow(SpringService.PATH, SecretMarks.VIA, new SpringService(entries, platform));
        });
    }
}
