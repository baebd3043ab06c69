package dev.store.server.service.configuration;

import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.records.RecordCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes entries by writing a tombstone version, so that version numbers continue and the history shows who deleted
 * them.
 */
final class Deletion implements Mutations.Change<ConfigDeleteResponse> {
    /** One entry to delete. */
    record Item(EntryName name, ConfigDeletion wanted) {}

    private final ConfigParts parts;
    private final Caller caller;
    private final List<Item> items;
    private final ConfigEntry words;

    /**
     * @param words carries the author and the comment
     */
    Deletion(Caller caller, ConfigParts parts, List<Item> items, ConfigEntry words) {
        this.parts = parts;
        this.caller = caller;
        this.items = items;
        this.words = words;
    }

    @Override
    public CompletableFuture<Mutations.Plan<ConfigDeleteResponse>> plan(long revision) {
        RecordCommand command = RecordCommand.by(caller);
        for (Item item : items) {
            EntryState state = parts.view().entry(item.name);
            if (state == null || (!state.exists() && state.gray() == null)) {
                throw Stored.notFound(item.name);
            }
            Judge.noGray(item.name, state);
            Judge.expect(item.name, state, item.wanted.hasExpectedVersion() ? item.wanted.getExpectedVersion() : null);
            long number = VersionNumbers.next(state, parts.headers().incarnation());
            long firstKept = parts.judge().firstKept(item.name, state, 1, number, 0);
            Judge.demandUnchanged(command, item.name, state);
            command.putReturningPrevious(
                    item.name.key(RecordKind.CONFIG),
                    VersionNumbers.with(state, number)
                            .record(firstKept)
                            .setNewestVersion(number)
                            .setDeleted(true)
                            .build());
            command.put(
                    item.name.versionKey(number),
                    EntryVersion.record(words.toBuilder()
                            .setCause(ConfigCause.CONFIG_CAUSE_DELETE)
                            .setFromAddress(caller.address())
                            .setFromInterface(caller.recordedVia())
                            .build()));
            Judge.forget(command, item.name, state, firstKept);
        }
        items.forEach(item -> command.thenRead(item.name.key(RecordKind.CONFIG)));
        return CompletableFuture.completedFuture(Mutations.Plan.of(command));
    }

    @Override
    public ConfigDeleteResponse answer(CommandResult result) {
        return ConfigDeleteResponse.newBuilder()
                .setHeader(parts.headers().at(result.getRevision()))
                .addAllOutcomes(Release.outcomes(result))
                .build();
    }
}
