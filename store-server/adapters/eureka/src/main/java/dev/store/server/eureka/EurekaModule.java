package dev.store.server.eureka;

import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;

/** The server module that serves Eureka's REST API. */
public final class EurekaModule implements ServerModule {
    private final ServiceDirectory services;

    public EurekaModule(ServiceDirectory services) {
        this.services = services;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        Applications applications = new Applications(services.ofDefaultVersions());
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
                                new Applications(services.inventory()),
                                new Applications(services),
                                changes,
                                context.authorizer(),
                                context.records())));
    }
}
