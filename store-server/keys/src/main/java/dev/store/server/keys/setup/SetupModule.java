package dev.store.server.keys.setup;

import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;

/** The server module that serves the setup of the cluster. */
public final class SetupModule implements ServerModule {
    private final SetupParts parts = new SetupParts();

    public SetupParts parts() {
        return parts;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        ports.grpc().add(new SetupService(context, parts));
    }
}
