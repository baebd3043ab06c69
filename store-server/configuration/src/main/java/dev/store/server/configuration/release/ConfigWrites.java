package dev.store.server.configuration.release;

import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeleteSchemaResponse;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayResponse;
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
import dev.store.server.configuration.model.LocalRead;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The handlers of the calls that write configuration directly. Each builds a change set, and translates its result. */
public record ConfigWrites(ConfigContext context) {
    public CompletableFuture<ConfigPublishResponse> publish(Caller caller, ConfigPublishRequest request) {
        ChangeSet changes = ChangeSets.publish(caller.namespace(), request);
        return request.getDryRun()
                ? dryRun(caller, changes, DryRun::publication)
                : write(caller, changes, ConfigWrites::published);
    }

    public CompletableFuture<ConfigPublishResponse> rollback(Caller caller, ConfigRollbackRequest request) {
        return write(caller, ChangeSets.rollback(caller.namespace(), request), ConfigWrites::published);
    }

    private static ConfigPublishResponse published(Written written) {
        return ConfigPublishResponse.newBuilder()
                .setHeader(written.header())
                .addAllOutcomes(written.outcomes())
                .addAllWarnings(written.warnings())
                .build();
    }

    public CompletableFuture<ConfigDeleteResponse> delete(Caller caller, ConfigDeleteRequest request) {
        return write(
                caller,
                ChangeSets.delete(caller.namespace(), request),
                written -> ConfigDeleteResponse.newBuilder()
                        .setHeader(written.header())
                        .addAllOutcomes(written.outcomes())
                        .addAllWarnings(written.warnings())
                        .build());
    }

    public CompletableFuture<ConfigApplyResponse> apply(Caller caller, ConfigApplyRequest request) {
        return write(
                caller,
                ChangeSets.apply(caller.namespace(), request),
                written -> ConfigApplyResponse.newBuilder()
                        .setHeader(written.header())
                        .addAllOutcomes(written.outcomes())
                        .addAllWarnings(written.warnings())
                        .setRelease(written.release())
                        .build());
    }

    public CompletableFuture<ConfigPurgeResponse> purge(Caller caller, ConfigPurgeRequest request) {
        ChangeSet changes = ChangeSets.purge(caller.namespace(), request);
        return request.getDryRun()
                ? dryRun(caller, changes, DryRun::purge)
                : write(
                        caller,
                        changes,
                        written -> ConfigPurgeResponse.newBuilder()
                                .setHeader(written.header())
                                .setSchema(written.result()
                                                .getResults(0)
                                                .getDelete()
                                                .getDeleted()
                                        > 0)
                                .setVersions(written.result()
                                        .getResults(1)
                                        .getDelete()
                                        .getDeleted())
                                .setRetention(written.result()
                                                .getResults(2)
                                                .getDelete()
                                                .getDeleted()
                                        > 0)
                                .build());
    }

    public CompletableFuture<ConfigGrayResponse> startGray(Caller caller, ConfigStartGrayRequest request) {
        return write(caller, ChangeSets.startGray(caller.namespace(), request), ConfigWrites::canary);
    }

    public CompletableFuture<ConfigGrayResponse> promoteGray(Caller caller, ConfigEndGrayRequest request) {
        return write(caller, ChangeSets.promoteGray(caller.namespace(), request), ConfigWrites::canary);
    }

    public CompletableFuture<ConfigGrayResponse> abortGray(Caller caller, ConfigEndGrayRequest request) {
        return write(caller, ChangeSets.abortGray(caller.namespace(), request), ConfigWrites::canary);
    }

    private static ConfigGrayResponse canary(Written written) {
        Written.Head head = written.heads().getFirst();
        return ConfigGrayResponse.newBuilder()
                .setHeader(written.header())
                .setVersion(
                        Math.max(head.before().getGrayVersion(), head.after().getGrayVersion()))
                .setNewestVersion(head.after().getDeleted() ? 0 : head.after().getNewestVersion())
                .addAllWarnings(written.warnings())
                .build();
    }

    public CompletableFuture<ConfigSetSchemaResponse> setSchema(Caller caller, ConfigSetSchemaRequest request) {
        ChangeSet changes = ChangeSets.setSchema(caller.namespace(), request);
        return request.getDryRun()
                ? dryRun(caller, changes, DryRun::schema)
                : write(
                        caller,
                        changes,
                        written -> ConfigSetSchemaResponse.newBuilder()
                                .setHeader(written.header())
                                .addAllWarnings(written.warnings())
                                .build());
    }

    public CompletableFuture<ConfigDeleteSchemaResponse> deleteSchema(
            Caller caller, ConfigDeleteSchemaRequest request) {
        return write(
                caller,
                ChangeSets.deleteSchema(caller.namespace(), request),
                written -> ConfigDeleteSchemaResponse.newBuilder()
                        .setHeader(written.header())
                        .build());
    }

    /** A publication reads the retention from the view without a transaction condition, so this waits until the view has it. */
    public CompletableFuture<ConfigSetRetentionResponse> setRetention(
            Caller caller, ConfigSetRetentionRequest request) {
        return write(caller, ChangeSets.setRetention(caller.namespace(), request), Written::header)
                .thenCompose(header -> context.records()
                        .fresh(LocalRead.at(header.getRevision()))
                        .handle((shown, late) -> ConfigSetRetentionResponse.newBuilder()
                                .setHeader(header)
                                .build()));
    }

    private <T> CompletableFuture<T> write(Caller caller, ChangeSet changes, Function<Written, T> response) {
        if (EmergencyOverride.reason(changes.request()).isEmpty()) {
            return context.txnRunner()
                    .run(caller, new ChangeSetWrite(context, caller, changes, Clearance.NONE))
                    .thenApply(response);
        }
        return new EmergencyOverride(context, caller, changes).run().thenApply(response);
    }

    private <T> CompletableFuture<T> dryRun(Caller caller, ChangeSet changes, Function<DryRun, T> response) {
        return context.computeFresh(
                caller,
                (view, revision) ->
                        response.apply(new DryRun(Evaluation.of(context, caller, changes, view, revision))));
    }
}
