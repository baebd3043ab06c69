package dev.store.server.discovery.directory;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.raft.Caller;
import java.util.concurrent.CompletableFuture;

/**
 * Write access to the service registry, for the jobs of protocol adapters. It checks no permissions. Each write names the
 * {@code mod_revision} that the job has read, and fails with {@code VERSION_CONFLICT} if the instance has changed since.
 * Thread-safe.
 */
public interface InstanceWriter {
    /** Throws a {@link dev.store.api.error.StoreException} if the registry does not accept the instance. */
    void validate(Instance instance);

    /**
     * Registers a valid instance as its owner would, so an operator's drain and weight stay in effect.
     *
     * @param modRevision 0 for a new instance
     */
    CompletableFuture<?> register(Caller job, Instance instance, long modRevision);

    CompletableFuture<?> deregister(Caller job, InstanceRef instance, long modRevision);
}
