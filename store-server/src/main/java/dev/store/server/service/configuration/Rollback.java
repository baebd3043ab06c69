package dev.store.server.service.configuration;

import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.CommandResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes an old version as a new one. The old version is read during planning, because the first attempt may have
 * deleted it, and a retry must still get the original response.
 */
final class Rollback implements Mutations.Change<ConfigPublishResponse> {
    private final ConfigParts parts;
    private final EntryName name;
    private final ConfigRollbackRequest request;
    private final Caller caller;

    Rollback(Caller caller, ConfigParts parts, EntryName name, ConfigRollbackRequest request) {
        this.parts = parts;
        this.name = name;
        this.request = request;
        this.caller = caller;
    }

    @Override
    public CompletableFuture<Mutations.Plan<ConfigPublishResponse>> plan(long revision) {
        return parts.records()
                .reads()
                .large(ReadOptions.getDefaultInstance(), view -> old(new Stored(view)))
                .thenCompose(old -> new Release(parts, order(old)).plan(revision));
    }

    private ConfigEntry old(Stored stored) {
        ConfigEntry old = stored.version(name, request.getToVersion());
        if (old.getDeleted()) {
            throw ConfigRequests.invalid(
                    "to_version",
                    String.valueOf(request.getToVersion()),
                    "a version with content; this version is a deletion");
        }
        return old;
    }

    private Release.Order order(ConfigEntry old) {
        ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                .setKey(request.getKey())
                .setType(old.getType())
                .setContent(old.getContent())
                .putAllLabels(old.getLabelsMap())
                .setDescription(old.getDescription());
        if (request.hasExpectedVersion()) {
            draft.setExpectedVersion(request.getExpectedVersion());
        }
        return new Release.Order(
                List.of(new Release.Item(name, draft.build())),
                ConfigCause.CONFIG_CAUSE_ROLLBACK,
                old.getVersion(),
                request.getAuthor(),
                request.getComment(),
                caller,
                false);
    }

    @Override
    public ConfigPublishResponse answer(CommandResult result) {
        return Release.answer(parts, result);
    }
}
