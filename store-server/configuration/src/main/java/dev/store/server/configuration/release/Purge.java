package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Removes a deleted entry with its versions, its own schema and its own retention policy, in one transaction. */
final class Purge implements OptimisticTxnRunner.Change<ConfigPurgeResponse> {
    private final ConfigContext context;
    private final Caller caller;
    private final ConfigPurgeRequest request;
    private final EntryName name;

    Purge(ConfigContext context, Caller caller, ConfigPurgeRequest request) {
        this.context = context;
        this.caller = caller;
        this.request = request;
        this.name = ConfigRequests.entry(caller.namespace(), request.getKey());
    }

    @Override
    public CompletableFuture<OptimisticTxnRunner.Plan<ConfigPurgeResponse>> plan(long revision) {
        return context.records().reads().large(ReadOptions.getDefaultInstance(), this::planFrom);
    }

    private OptimisticTxnRunner.Plan<ConfigPurgeResponse> planFrom(KeyspaceView view) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        StoredHead head = stored.head(name).orElseThrow(() -> ConfigKeyspaceReader.notFound(name));
        long last = head.record().getLastVersion();
        if (request.hasExpectedVersion() && request.getExpectedVersion() != last) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "last version of " + name + ": " + last + " (expected: " + request.getExpectedVersion() + ")");
        }
        if (head.isLive()) {
            throw ConfigRequests.invalid(
                    "entry", name.toString(), "a deleted entry without a canary release; delete it first");
        }
        if (request.getDryRun()) {
            return OptimisticTxnRunner.Plan.unchanged(ConfigPurgeResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .setVersions(DeletedEntries.summarize(stored, head, 0).getVersions())
                    .setSchema(!context.copies().isCopy(name)
                            && stored.row(name, name.key(RecordKind.CONFIG_SCHEMA))
                                    .isPresent())
                    .setRetention(
                            stored.row(name, name.key(RecordKind.CONFIG_POLICY)).isPresent())
                    .setLastVersion(last)
                    .build());
        }
        VersionFloors floors = VersionFloors.of(view, name.namespace());
        RecordCommand command = RecordCommand.by(caller).asPurge();
        if (!context.copies().isCopy(name)) {
            command.delete(name.key(RecordKind.CONFIG_SCHEMA));
        }
        DeletedEntries.purge(command, head, floors);
        StaleRequests.keepStale(command, view, Set.of(name));
        return OptimisticTxnRunner.Plan.of(floors.writeTo(command));
    }

    @Override
    public ConfigPurgeResponse response(CommandResult result) {
        TxnResult txn = result.getTxn();
        return ConfigPurgeResponse.newBuilder()
                .setHeader(context.headers().at(result.getRevision()))
                .setSchema(txn.getResults(0).getDelete().getDeleted() > 0)
                .setVersions(txn.getResults(1).getDelete().getDeleted())
                .setRetention(txn.getResults(2).getDelete().getDeleted() > 0)
                .build();
    }
}
