package dev.store.server.configuration.release;

import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.names.EntryName;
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

    /** The future never fails. */
    static CompletableFuture<Boolean> after(ConfigContext context, List<Effect> effects, long revision) {
        List<EntryName> deleted = effects.stream()
                .filter(EntryArchiver::affectsArchive)
                .map(Effect::name)
                .distinct()
                .toList();
        if (deleted.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Records records = context.records();
        return CompletableFuture.completedFuture(LocalRead.at(revision))
                .thenCompose(applied ->
                        records.reads().large(applied, view -> plan(new ConfigKeyspaceReader(view), deleted)))
                .thenCompose(archiving -> archiving.getTxn().getThenCount() == 0
                        ? CompletableFuture.completedFuture(CommandResult.getDefaultInstance())
                        : records.commitAndAwaitViews(archiving))
                .handle((archived, failure) -> {
                    if (failure != null) {
                        LOG.debug("could not archive deleted entries: {}", failure.toString());
                    }
                    return true;
                })
                .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static boolean affectsArchive(Effect effect) {
        return switch (effect) {
            case Effect.Version made -> made.version().getDeleted();
            case Effect.Step step ->
                step.version().getDeleted() || !step.before().exists();
            case Effect.Schema _, Effect.Retention _ -> true;
            case Effect.None _, Effect.Purged _ -> false;
        };
    }

    private static Command plan(ConfigKeyspaceReader stored, List<EntryName> deleted) {
        RecordCommand command =
                RecordCommand.by(DeletedEntries.JOB.in(deleted.getFirst().namespace()));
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
