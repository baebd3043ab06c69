package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.kernel.records.RecordCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes entries by writing a tombstone version, so that version numbers continue and the history shows who deleted
 * them.
 */
public final class ConfigDeletionChange implements OptimisticTxnRunner.Change<ConfigDeleteResponse> {
    /** One entry to delete. */
    public record Item(EntryName name, ConfigDeletion wanted) {}

    private final ConfigContext context;
    private final Caller caller;
    private final List<Item> items;
    private final ConfigEntry attribution;
    private final HarmCheck harms;

    /**
     * @param attribution carries the author and the comment
     */
    ConfigDeletionChange(
            Caller caller, ConfigContext context, List<Item> items, ConfigEntry attribution, HarmCheck harms) {
        this.harms = harms;
        this.context = context;
        this.caller = caller;
        this.items = items;
        this.attribution = attribution;
    }

    @Override
    public CompletableFuture<OptimisticTxnRunner.Plan<ConfigDeleteResponse>> plan(long revision) {
        return CompletableFuture.completedFuture(OptimisticTxnRunner.Plan.of(write(RecordCommand.by(caller))));
    }

    /** Validates the deletions, and adds them to a command. */
    RecordCommand write(RecordCommand command) {
        for (Item item : items) {
            context.copies().requireWritable(caller, item.name);
            EntryState state = context.view().entry(item.name);
            if (state == null) {
                throw ConfigKeyspaceReader.notFound(item.name);
            }
            PublishValidator.requireNoCanary(item.name, state);
            PublishValidator.requireVersion(
                    item.name, state, item.wanted.hasExpectedVersion() ? item.wanted.getExpectedVersion() : null);
            long number = VersionNumbers.next(state, context.headers().incarnation());
            long firstKept = context.validator().firstKept(item.name, state, 1, number, 0);
            PublishValidator.requireUnchanged(command, item.name, state);
            command.putReturningPrevious(
                    item.name.key(RecordKind.CONFIG),
                    VersionNumbers.with(state, number)
                            .record(firstKept)
                            .setNewestVersion(number)
                            .setDeleted(true)
                            .setExpires(true)
                            .setSecret(EntryState.isSecret(state))
                            .build());
            command.put(
                    item.name.versionKey(number),
                    EntryVersion.record(attribution.toBuilder()
                            .setCause(ConfigCause.CONFIG_CAUSE_DELETE)
                            .setPrincipalName(caller.claims().displayName())
                            .setFromAddress(caller.address())
                            .setFromInterface(caller.recordedVia())
                            .build()));
            PublishValidator.deleteOldVersions(command, item.name, state, firstKept);
        }
        harms.add(
                Harm.LOST_PROTECTION,
                items.stream()
                        .flatMap(item ->
                                context.validator().lostProtection(item.name, ReleaseStep.REPLACE, null).stream())
                        .toList());
        items.forEach(item -> command.thenRead(item.name.key(RecordKind.CONFIG)));
        return command;
    }

    @Override
    public ConfigDeleteResponse response(CommandResult result) {
        return ConfigDeleteResponse.newBuilder()
                .setHeader(context.headers().at(result.getRevision()))
                .addAllOutcomes(Publication.outcomes(result))
                .build();
    }
}
