package dev.store.server.service.configuration;

import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetRetentionResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.server.core.records.RecordCommand;
import java.util.concurrent.CompletableFuture;

/** Stores the retention policy of an entry or group. The next publication of each entry applies it. */
final class Retentions {
    private final ConfigParts parts;

    Retentions(ConfigParts parts) {
        this.parts = parts;
    }

    CompletableFuture<ConfigSetRetentionResponse> set(Caller caller, ConfigSetRetentionRequest request) {
        EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), request.getGroup(), request.getName());
        ConfigRequests.retention(request.getRetention());
        RecordCommand command = RecordCommand.by(caller);
        if (request.hasRetention()) {
            command.put(
                    target.key(RecordKind.CONFIG_POLICY),
                    ConfigPolicyRecord.newBuilder()
                            .setMaxVersions(request.getRetention().getMaxVersions())
                            .setMaxAgeMs(request.getRetention().getMaxAgeMs())
                            .build());
        } else {
            command.delete(target.key(RecordKind.CONFIG_POLICY));
        }
        var stored = parts.mutations().run(caller, new Mutations.Change<ConfigSetRetentionResponse>() {
            @Override
            public CompletableFuture<Mutations.Plan<ConfigSetRetentionResponse>> plan(long revision) {
                return CompletableFuture.completedFuture(Mutations.Plan.of(command));
            }

            @Override
            public ConfigSetRetentionResponse answer(CommandResult result) {
                return ConfigSetRetentionResponse.newBuilder()
                        .setHeader(parts.headers().at(result.getRevision()))
                        .build();
            }
        });
        // A publication reads the retention from the view without a transaction condition, so wait until the view has
        // it.
        return stored.thenCompose(response ->
                parts.mutations().awaitViews(response.getHeader().getRevision()).thenApply(shown -> response));
    }
}
