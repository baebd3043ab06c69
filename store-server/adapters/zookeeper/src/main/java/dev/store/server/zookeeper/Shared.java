package dev.store.server.zookeeper;

import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.module.ServerContext;

/** The parts of the adapter that all its connections share. */
record Shared(
        ServerContext context,
        ConnectionTable connectionTable,
        OpenCalls calls,
        ZnodeTree tree,
        ZnodeStore store,
        ServicePaths services,
        ConnectionMemory memory,
        ZooKeeperMetrics metrics,
        RefusalLog refusals) {
    /** The memory of a watch besides its path. */
    private static final int WATCH_BYTES = 280;

    String namespace() {
        return context.settings().get(ZooKeeperSettings.class).namespace();
    }

    /** Counts a watch against the member's memory and the namespace's quota, and returns the action that releases it. */
    Runnable admitWatch(String path) {
        int bytes = WATCH_BYTES + path.length();
        calls.reserveSubscription(bytes);
        try {
            Runnable quota = context.quotas().watch(namespace());
            return () -> {
                quota.run();
                calls.releaseSubscription(bytes);
            };
        } catch (StoreException e) {
            calls.releaseSubscription(bytes);
            throw e;
        }
    }
}
