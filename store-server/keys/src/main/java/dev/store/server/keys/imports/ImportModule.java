package dev.store.server.keys.imports;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import org.jspecify.annotations.Nullable;

/** The server module for imports. */
public final class ImportModule implements ServerModule {
    private volatile @Nullable ZnodeImports znodes;

    /** Enables the import of znodes. The ZooKeeper adapter calls this before the ports open. */
    public void serveZnodes(ZnodeImports adapter) {
        znodes = adapter;
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        ports.grpc().add(new ImportService(context, this::znodes));
    }

    private ZnodeImports znodes() {
        ZnodeImports adapter = znodes;
        if (adapter == null) {
            throw new StoreException(ErrorCode.UNIMPLEMENTED, "the ZooKeeper adapter is disabled on this member");
        }
        return adapter;
    }
}
