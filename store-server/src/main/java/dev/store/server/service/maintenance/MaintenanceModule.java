package dev.store.server.service.maintenance;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;

/** The server module for cluster membership and maintenance. */
public final class MaintenanceModule implements ServerModule {
    @Override
    public void open(ServerContext context, Ports ports) {
        MemberStatusCollector statusCollector =
                new MemberStatusCollector(context.replica(), context.members(), context.statusReporter());
        ports.grpc()
                .add(new ClusterService(context.replica(), statusCollector, context.headers()))
                .add(new MaintenanceService(
                        context.replica(),
                        context.reads(),
                        context.headers(),
                        context.statusReporter(),
                        context.snapshots()));
    }
}
