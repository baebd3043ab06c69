package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Rolls back a configuration entry, by publishing the content of an old version as a new version.
 *
 * <p>The old version is read while the transaction is planned, and not earlier. If a client retries a rollback, its
 * first attempt may already have deleted the old version, and the retry must still get the original response.
 */
public final class Rollback implements OptimisticTxnRunner.Change<ConfigPublishResponse> {
    private final ConfigContext context;
    private final EntryName name;
    private final ConfigRollbackRequest request;
    private final Caller caller;
    private final HarmCheck harms;

    Rollback(Caller caller, ConfigContext context, EntryName name, ConfigRollbackRequest request, HarmCheck harms) {
        this.context = context;
        this.name = name;
        this.request = request;
        this.caller = caller;
        this.harms = harms;
    }

    @Override
    public CompletableFuture<OptimisticTxnRunner.Plan<ConfigPublishResponse>> plan(long revision) {
        return context.records()
                .reads()
                .large(ReadOptions.getDefaultInstance(), view -> old(new ConfigKeyspaceReader(view)))
                .thenCompose(old -> new Publication(context, order(old), harms).plan(revision));
    }

    private ConfigEntry old(ConfigKeyspaceReader stored) {
        ConfigEntry old = stored.version(name, request.getToVersion());
        if (old.getDeleted()) {
            throw ConfigRequests.invalid(
                    "to_version",
                    String.valueOf(request.getToVersion()),
                    "a version with content; this version is a deletion");
        }
        if (old.getSecret() && !stored.entry(name).getSecret()) {
            throw ConfigRequests.invalid(
                    "to_version",
                    String.valueOf(request.getToVersion()),
                    "a plain version, because " + name + " is no longer secret; publish it with --secret first");
        }
        if (old.getGray()) {
            harms.add(
                    Harm.REJECTED_VERSION,
                    List.of(
                            "version " + old.getVersion() + " of " + name
                                    + " is a canary version that was never promoted, and the rollback gives it to all subscribers"));
        }
        return context.secrets().open(stored, name, old);
    }

    private Publication.Request order(ConfigEntry old) {
        ConfigDraft.Builder draft = ConfigTypes.copy(old, ConfigDraft.newBuilder())
                .setKey(request.getKey())
                .setContent(old.getContent())
                .setSecret(old.getSecret())
                .putAllLabels(old.getLabelsMap())
                .setDescription(old.getDescription());
        if (request.hasExpectedVersion()) {
            draft.setExpectedVersion(request.getExpectedVersion());
        }
        return new Publication.Request(
                List.of(new Publication.Item(name, draft.build())),
                ConfigCause.CONFIG_CAUSE_ROLLBACK,
                old.getVersion(),
                request.getAuthor(),
                request.getComment(),
                caller,
                false,
                /* allowUnknownServices= */ false);
    }

    @Override
    public ConfigPublishResponse response(CommandResult result) {
        return Publication.response(context, result);
    }
}
