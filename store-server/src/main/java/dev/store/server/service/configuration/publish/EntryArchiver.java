package dev.store.server.service.configuration.publish;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.records.ConfigHeads;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.core.records.Records;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.DeletedEntries;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@linkplain DeletedEntries Archives} the entries that a write has deleted, so that their quota is free when the client gets the
 * response. If that fails, the write has still succeeded, and the retention job archives them.
 */
final class EntryArchiver {
    private static final Logger LOG = LoggerFactory.getLogger(EntryArchiver.class);
    private static final long TIMEOUT_MILLIS = 2_000;

    private EntryArchiver() {}

    /** Completes with the result of the write, and never fails. */
    static CompletableFuture<CommandResult> after(Records records, Command write, CommandResult result) {
        Caller job = DeletedEntries.JOB.in(write.getNamespace());
        List<EntryName> deleted = write.getTxn().getThenList().stream()
                .map(TxnOp::getPut)
                .filter(put -> put.getKey().startsWith(RecordKey.of(RecordKind.CONFIG))
                        && ConfigHeads.parse(put.getValue()).getExpires())
                .map(put -> EntryName.of(job.namespace(), put.getKey()))
                .toList();
        if (deleted.isEmpty() || !result.getTxn().getSucceeded()) {
            return CompletableFuture.completedFuture(result);
        }
        ReadOptions applied = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(result.getRevision())
                .build();
        return CompletableFuture.completedFuture(applied)
                .thenCompose(options ->
                        records.reads().large(options, view -> plan(job, new ConfigKeyspaceReader(view), deleted)))
                .thenCompose(records::commitAndAwaitViews)
                .handle((archived, failure) -> {
                    if (failure != null) {
                        LOG.debug("could not archive deleted entries: {}", failure.toString());
                    }
                    return result;
                })
                .completeOnTimeout(result, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Command plan(Caller job, ConfigKeyspaceReader stored, List<EntryName> deleted) {
        RecordCommand command = RecordCommand.by(job);
        for (EntryName name : deleted) {
            stored.head(name)
                    .filter(head -> !head.isLive() && head.archived() == null)
                    .ifPresent(head -> DeletedEntries.archive(command, stored, head, 0));
        }
        return command.build();
    }
}
