package dev.store.server.service.maintenance;

import dev.store.server.core.module.Core;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerModule;

/** The server module for cluster membership and maintenance. */
public final class MaintenanceModule implements ServerModule {
    @Override
    public void open(Core core, Ports ports) {
        MemberSurvey survey = new MemberSurvey(core.replica(), core.members(), core.figures());
        ports.grpc()
                .add(new ClusterService(core.replica(), survey, core.headers()))
                .add(new MaintenanceService(
                        core.replica(), core.reads(), core.headers(), core.figures(), core.snapshots()));
    }
}
