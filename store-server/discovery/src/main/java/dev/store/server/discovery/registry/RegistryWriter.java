package dev.store.server.discovery.registry;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.raft.Caller;
import dev.store.server.discovery.directory.InstanceWriter;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.kernel.records.RecordCommand;
import java.util.concurrent.CompletableFuture;

/** Exposes the writes of the registry to the jobs of other modules. */
public record RegistryWriter(ServiceRegistry registry) implements InstanceWriter {
    @Override
    public void validate(Instance instance) {
        InstanceRequests.instance(instance);
    }

    @Override
    public CompletableFuture<?> register(Caller job, Instance instance, long modRevision) {
        RegisterRequest request = RegisterRequest.newBuilder()
                .setInstance(instance)
                // With a registration id, the instance's own drain outlasts an operator's.
                .setRegistration(job.principal())
                .setIfModRevision(modRevision)
                .build();
        return CompletableFuture.completedFuture(request).thenCompose(valid -> registry.register(job, valid));
    }

    @Override
    public CompletableFuture<?> deregister(Caller job, InstanceRef instance, long modRevision) {
        InstanceKey key = InstanceKey.of(instance);
        RecordCommand command = registry.removal(job, key, registry.view().find(job.namespace(), key))
                .whenModifiedAt(key.instanceRecord(), modRevision);
        return registry.records().commitAndAwaitViews(command.build()).thenAccept(result -> {
            if (!result.getTxn().getSucceeded()) {
                throw new StoreException(ErrorCode.VERSION_CONFLICT, "instance " + key + " has changed; read it again");
            }
        });
    }
}
