package dev.store.server.consul;

import dev.store.raft.access.ConsulKeys;
import dev.store.server.consul.catalog.AgentRoutes;
import dev.store.server.consul.catalog.CatalogRoutes;
import dev.store.server.consul.kv.KeyRoutes;
import dev.store.server.consul.kv.OrphanedFlags;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.consul.session.PermanentSessions;
import dev.store.server.consul.session.SessionInvalidator;
import dev.store.server.consul.session.SessionMonitor;
import dev.store.server.consul.session.SessionRoutes;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.Sweep;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The server module that serves Consul's HTTP API. */
public final class ConsulModule implements ServerModule {
    private final ServiceDirectory services;

    private final RegionView regions;

    public ConsulModule(ServiceDirectory services, RegionView regions) {
        this.regions = regions;
        this.services = services;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        LocalLockState lockState = new LocalLockState(context);
        SessionMonitor monitor = new SessionMonitor(context, new SessionInvalidator(context, services, lockState));
        monitor.start(services);
        PermanentSessions permanent = new PermanentSessions(context.replica(), context.reads());
        context.threads().every(PermanentSessions.INTERVAL, "Consul sessions without a TTL", () -> {
            var _ = permanent.renew();
        });
        OrphanedFlags orphans = new OrphanedFlags(context.replica(), context.reads());
        context.threads()
                .every(
                        OrphanedFlags.INTERVAL,
                        "Consul flags",
                        new Sweep("the Consul flags of deleted keys", orphans::sweep));
        ports.http()
                .add((routes, store) -> routes.addBelow(
                        "/v1/",
                        ConsulKeys.INTERFACE,
                        new ConsulService(
                                new ConsulBackend(store, context, services, regions),
                                lockState,
                                monitor,
                                routes(monitor::examine))));
    }

    /**
     * Builds the table of all routes.
     *
     * @param examineSessions invalidates the sessions of a namespace whose checks have failed
     */
    static ConsulRoutes routes(Function<String, CompletableFuture<Void>> examineSessions) {
        ConsulRoutes routes = new ConsulRoutes();
        new KeyRoutes().add(routes);
        new SessionRoutes(examineSessions).add(routes);
        new StatusRoutes().add(routes);
        new CatalogRoutes().add(routes);
        new AgentRoutes().add(routes);
        return routes;
    }
}
