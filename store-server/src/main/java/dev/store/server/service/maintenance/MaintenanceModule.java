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
        RequestHistory history = new RequestHistory();
        context.threads()
                .every(
                        RequestHistory.INTERVAL,
                        "request samples",
                        () -> history.record(
                                ClientCalls.totals(ports.grpc().metrics()),
                                System.currentTimeMillis(),
                                System.nanoTime()));
        ClusterStatusReport clusterStatus = new ClusterStatusReport(context, statusCollector, history);
        ports.grpc()
                .addInternal(clusterStatus)
                .add(new ClusterService(context.replica(), statusCollector, context.headers()))
                .add(new MaintenanceService(
                        context.replica(),
                        context.reads(),
                        context.headers(),
                        context.statusReporter(),
                        context.snapshots(),
                        clusterStatus));
    }
}
