package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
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
                .filter(EntryArchiver::affectsArchive)
                .map(op -> EntryName.of(job.namespace(), key(op)))
                .distinct()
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
                .thenCompose(archiving -> archiving.getTxn().getThenCount() == 0
                        ? CompletableFuture.completedFuture(result)
                        : records.commitAndAwaitViews(archiving))
                .handle((archived, failure) -> {
                    if (failure != null) {
                        LOG.debug("could not archive deleted entries: {}", failure.toString());
                    }
                    return result;
                })
                .completeOnTimeout(result, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static boolean affectsArchive(TxnOp op) {
        return key(op).startsWith(RecordKey.of(RecordKind.CONFIG))
                ? ConfigHeads.parse(op.getPut().getValue()).getExpires()
                : DeletedEntries.ATTACHMENTS.stream().map(RecordKey::of).anyMatch(key(op)::startsWith);
    }

    private static ByteString key(TxnOp op) {
        return op.hasPut() ? op.getPut().getKey() : op.getDelete().getKeys().getKey();
    }

    private static Command plan(Caller job, ConfigKeyspaceReader stored, List<EntryName> deleted) {
        RecordCommand command = RecordCommand.by(job);
        for (EntryName name : deleted) {
            stored.head(name)
                    // A deletion that an old version has stored does not expire until the retention sweep has marked
                    // it.
                    .filter(head -> head.archived() != null || head.record().getExpires())
                    .filter(head -> DeletedEntries.needsArchiving(stored, head))
                    .ifPresent(head -> DeletedEntries.archive(command, stored, head, 0));
        }
        return command.build();
    }
}
