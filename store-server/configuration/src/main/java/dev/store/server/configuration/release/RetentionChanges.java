package dev.store.server.configuration.release;

import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetRetentionResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.concurrent.CompletableFuture;

/** Stores the retention policy of an entry or group. Publications and the retention job apply it. */
final class RetentionChanges {
    private final ConfigContext context;

    RetentionChanges(ConfigContext context) {
        this.context = context;
    }

    OptimisticTxnRunner.Change<ConfigSetRetentionResponse> set(Caller caller, ConfigSetRetentionRequest request) {
        EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), request.getGroup(), request.getName());
        ConfigRequests.retention(request.getRetention());
        return new OptimisticTxnRunner.Change<ConfigSetRetentionResponse>() {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigSetRetentionResponse>> plan(long revision) {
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
                return CompletableFuture.completedFuture(OptimisticTxnRunner.Plan.of(command));
            }

            @Override
            public ConfigSetRetentionResponse response(CommandResult result) {
                return ConfigSetRetentionResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build();
            }
        };
    }
}
