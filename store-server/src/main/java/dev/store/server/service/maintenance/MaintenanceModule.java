package dev.store.server.service.maintenance;

import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;

/** The server module for cluster membership and maintenance. */
public final class MaintenanceModule implements ServerModule {
    @Override
    public void open(ServerContext core, Ports ports) {
        MemberStatusCollector survey = new MemberStatusCollector(core.replica(), core.members(), core.statusReporter());
        ports.grpc()
                .add(new ClusterService(core.replica(), survey, core.headers()))
                .add(new MaintenanceService(
                        core.replica(), core.reads(), core.headers(), core.statusReporter(), core.snapshots()));
    }
}
