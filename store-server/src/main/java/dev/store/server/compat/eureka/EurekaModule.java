package dev.store.server.compat.eureka;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.ServiceDirectory;

/** The server module that serves Eureka's REST API. */
public final class EurekaModule implements ServerModule {
    private final ServiceDirectory services;

    public EurekaModule(ServiceDirectory services) {
        this.services = services;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        Applications applications = new Applications(services.forCallers());
        RecentChanges changes =
                new RecentChanges(applications, context.threads().background(), System::nanoTime);
        services.addListener(changes);
        ports.http()
                .add((routes, store) -> routes.addBelow(
                        EurekaService.PATH,
                        "eureka",
                        new EurekaService(
                                store,
                                applications,
                                new Applications(services),
                                changes,
                                context.authorizer(),
                                context.records())));
    }
}
