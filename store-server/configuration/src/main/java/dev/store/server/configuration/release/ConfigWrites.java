package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeleteSchemaResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetRetentionResponse;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Validates the requests that write configuration, and turns each into a change that can run now or after an approval. */
public final class ConfigWrites {
    private final ConfigContext context;
    private final CanaryChanges canaries;
    private final boolean approval;

    public ConfigWrites(ConfigContext context) {
        this(context, false);
    }

    private ConfigWrites(ConfigContext context, boolean approval) {
        this.context = context;
        this.canaries = new CanaryChanges(context);
        this.approval = approval;
    }

    /** The same writes, for a caller who approves another principal's request. */
    public ConfigWrites forApproval() {
        return new ConfigWrites(context, true);
    }

    public Change<ConfigPublishResponse> publish(Caller caller, ConfigPublishRequest request) {
        if (request.getAssumedSchemasCount() > 0) {
            throw ConfigRequests.invalid("assumed_schemas", "set", "only in a dry run");
        }
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getPublishMethod(),
                request,
                harms,
                new Publication(context, order(caller, request), harms));
    }

    public CompletableFuture<ConfigPublishResponse> dryRun(Caller caller, ConfigPublishRequest request) {
        Publication.Request order = order(caller, request);
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        Publication publication = new Publication(context, order, harms);
        publication.assume(AssumedSchemas.of(caller.namespace(), request));
        return new DryRun(context, order, publication, harms).run();
    }

    private Publication.Request order(Caller caller, ConfigPublishRequest request) {
        List<Publication.Item> items = drafts(caller, request.getDraftsList());
        ConfigRequests.distinctEntries(
                items.stream().map(Publication.Item::name).toList());
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        return new Publication.Request(
                items,
                ConfigCause.CONFIG_CAUSE_PUBLISH,
                0,
                request.getAuthor(),
                request.getComment(),
                caller,
                request.getForce(),
                request.getAllowUnknownServices());
    }

    static List<Publication.Item> drafts(Caller caller, List<ConfigDraft> drafts) {
        List<Publication.Item> items = drafts.stream()
                .map(SecretEncoding::decode)
                .map(draft -> new Publication.Item(ConfigRequests.entry(caller.namespace(), draft.getKey()), draft))
                .toList();
        items.forEach(item -> ConfigRequests.draft(item.draft()));
        return items;
    }

    static List<ConfigDeletionChange.Item> deletions(Caller caller, List<ConfigDeletion> deletions) {
        return deletions.stream()
                .map(wanted -> new ConfigDeletionChange.Item(
                        ConfigRequests.entry(caller.namespace(), wanted.getKey()), wanted))
                .toList();
    }

    public Change<ConfigPublishResponse> rollback(Caller caller, ConfigRollbackRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        if (request.getToVersion() <= 0) {
            throw ConfigRequests.invalid("to_version", String.valueOf(request.getToVersion()), "1 or more");
        }
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getRollbackMethod(),
                request,
                harms,
                new Rollback(caller, context, name, request, harms));
    }

    public Change<ConfigDeleteResponse> delete(Caller caller, ConfigDeleteRequest request) {
        List<ConfigDeletionChange.Item> items = deletions(caller, request.getDeletionsList());
        ConfigRequests.distinctEntries(
                items.stream().map(ConfigDeletionChange.Item::name).toList());
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        ConfigEntry attribution = ConfigEntry.newBuilder()
                .setAuthor(request.getAuthor())
                .setComment(request.getComment())
                .build();
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getDeleteMethod(),
                request,
                harms,
                new ConfigDeletionChange(caller, context, items, attribution, harms));
    }

    public Change<ConfigApplyResponse> apply(Caller caller, ConfigApplyRequest request) {
        int changes = request.getDraftsCount() + request.getDeletionsCount() + request.getSchemasCount();
        if (changes > Limits.CONFIG_STEP_CHANGES) {
            throw ConfigRequests.tooLarge("changes", String.valueOf(changes), Limits.CONFIG_STEP_CHANGES);
        }
        ConfigRequests.between("changes", changes, 1, Limits.CONFIG_STEP_CHANGES);
        return new Release(context, caller, request, approval);
    }

    public Change<ConfigPurgeResponse> purge(Caller caller, ConfigPurgeRequest request) {
        return new Purge(context, caller, request);
    }

    public Change<ConfigGrayResponse> startGray(Caller caller, ConfigStartGrayRequest sent) {
        ConfigStartGrayRequest request = sent.hasDraft()
                ? sent.toBuilder()
                        .setDraft(SecretEncoding.decode(sent.getDraft()))
                        .build()
                : sent;
        EntryName name = ConfigRequests.entry(
                caller.namespace(), request.hasDraft() ? request.getDraft().getKey() : request.getKey());
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        if (request.getDraft().getPlain()) {
            throw ConfigRequests.invalid(
                    "plain", "true", "false in a canary release; publish the entry as plain first");
        } else if (request.hasDraft()) {
            ConfigRequests.draft(request.getDraft());
        } else if (!request.hasRule()) {
            throw ConfigRequests.invalid("request", "neither draft nor rule", "at least one of them");
        }
        ConfigRequests.notNegative("expected_gray_version", request.getExpectedGrayVersion());
        if (request.hasRule()) {
            ConfigRequests.rule(request.getRule());
        }
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getStartGrayMethod(),
                request,
                harms,
                canaries.start(caller, name, request, harms));
    }

    public Change<ConfigGrayResponse> promoteGray(Caller caller, ConfigEndGrayRequest request) {
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getPromoteGrayMethod(),
                request,
                harms,
                canaries.promote(caller, endGray(caller, request), request, harms));
    }

    public Change<ConfigGrayResponse> abortGray(Caller caller, ConfigEndGrayRequest request) {
        HarmCheck harms = new HarmCheck(request.getAllowList(), approval);
        return new CheckedWrite<>(
                context,
                caller,
                ConfigGrpc.getAbortGrayMethod(),
                request,
                harms,
                canaries.abort(caller, endGray(caller, request), request, harms));
    }

    private static EntryName endGray(Caller caller, ConfigEndGrayRequest request) {
        if (request.hasExpectedVersion()) {
            ConfigRequests.notNegative("expected_version", request.getExpectedVersion());
        }
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        return ConfigRequests.entry(caller.namespace(), request.getKey());
    }

    public Change<ConfigSetSchemaResponse> setSchema(Caller caller, ConfigSetSchemaRequest request) {
        return new SchemaChanges(context).set(caller, request, new HarmCheck(request.getAllowList(), approval));
    }

    public Change<ConfigDeleteSchemaResponse> deleteSchema(Caller caller, ConfigDeleteSchemaRequest request) {
        return new SchemaChanges(context).delete(caller, request);
    }

    public Change<ConfigSetRetentionResponse> setRetention(Caller caller, ConfigSetRetentionRequest request) {
        return new RetentionChanges(context).set(caller, request);
    }
}
