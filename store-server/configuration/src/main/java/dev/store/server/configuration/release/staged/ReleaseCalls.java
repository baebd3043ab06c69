package dev.store.server.configuration.release.staged;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigDecideReleaseRequest;
import dev.store.api.v1.ConfigGetReleaseRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListReleasesRequest;
import dev.store.api.v1.ConfigListReleasesResponse;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.kernel.records.RecordCreator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Serves the calls that read and decide staged releases. A release that the caller may not read does not exist for it. */
public record ReleaseCalls(ConfigContext context) {
    public CompletableFuture<ConfigListReleasesResponse> list(Caller caller, ConfigListReleasesRequest request) {
        return context.records().reads().large(request.getRead(), view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            return ConfigListReleasesResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .addAllReleases(StagedRelease.all(view, caller.namespace()).reversed().stream()
                            .filter(release -> mayRead(caller, stored, release))
                            .map(release ->
                                    release.value().toBuilder().clearInstances().build())
                            .toList())
                    .build();
        });
    }

    public CompletableFuture<ConfigReleaseResponse> get(Caller caller, ConfigGetReleaseRequest request) {
        ConfigRequests.notNegative("id", request.getId());
        ConfigRequests.notNegative("step", request.getStep());
        return context.records().reads().large(request.getRead(), view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            StagedRelease release = stored.release(caller.namespace(), request.getId())
                    .filter(found -> mayRead(caller, stored, found))
                    .orElseThrow(() -> ReleaseRecords.notFound(caller, request.getId()));
            return response(view.revision(), release)
                    .addAllChanges(request.hasStep() ? stored.changes(release, request.getStep()) : List.of())
                    .build();
        });
    }

    public CompletableFuture<ConfigReleaseResponse> decide(Caller caller, ConfigDecideReleaseRequest request) {
        ConfigRequests.notNegative("id", request.getId());
        ConfigRequests.text("abort", request.getAbort());
        if (!request.hasAbort() && !request.hasPassStage()) {
            throw ConfigRequests.invalid("decision", "not set", "abort or pass_stage");
        }
        return new ReleaseRecords(context)
                .update(caller, request.getId(), (stored, release) -> {
                    if (!mayRead(caller, stored, release)) {
                        throw ReleaseRecords.notFound(caller, request.getId());
                    }
                    for (EntryName target : targets(stored, release)) {
                        context.authorizer()
                                .require(
                                        caller,
                                        ConfigGrpc.getDecideReleaseMethod().getFullMethodName(),
                                        ConfigPermissions.permission(AccessAction.ACCESS_ACTION_WRITE, target));
                    }
                    return request.hasAbort()
                            ? abort(caller, release, request.getAbort())
                            : pass(release.value(), request.getPassStage());
                })
                .thenApply(release -> response(release.revision(), release).build());
    }

    private static ConfigRelease.Builder abort(Caller caller, StagedRelease release, String reason) {
        ConfigRelease value = release.value();
        if (value.getState() == ConfigRelease.State.STATE_PROMOTING
                || value.getState() == ConfigRelease.State.STATE_RELEASED) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "release " + value.getId()
                            + " has passed its last stage; undo it with \"store config release rollback "
                            + value.getId() + "\"");
        }
        return release.isUndecided()
                ? release.aborting((reason.isEmpty() ? "no reason given" : reason) + " (by "
                        + RecordCreator.stored(caller.principal()) + ")")
                : value.toBuilder();
    }

    private static ConfigRelease.Builder pass(ConfigRelease release, int stage) {
        if (!release.getAwaitsGate() || release.getStage() != stage) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "stage " + stage + " of release " + release.getId() + " does not wait for a gate now");
        }
        return release.toBuilder().setGatePassed(stage).clearAwaitsGate();
    }

    private boolean mayRead(Caller caller, ConfigKeyspaceReader stored, StagedRelease release) {
        PermissionSet permissions = context.authorizer().permissions(caller);
        Predicate<EntryName> readable =
                name -> permissions.allows(ConfigPermissions.permission(AccessAction.ACCESS_ACTION_READ, name));
        return (release.value().getGroupsCount() > 0 && groups(release).stream().allMatch(readable))
                || targets(stored, release).stream().allMatch(readable);
    }

    private static List<EntryName> groups(StagedRelease release) {
        return release.value().getGroupsList().stream()
                .map(group -> new EntryName(release.namespace(), group, ""))
                .toList();
    }

    /** A release without any change belongs to the whole namespace. */
    private static List<EntryName> targets(ConfigKeyspaceReader stored, StagedRelease release) {
        List<EntryName> names = stored.changes(release).stream()
                .map(change -> EntryName.of(release.namespace(), change.getKey()))
                .toList();
        return names.isEmpty() ? List.of(new EntryName(release.namespace(), "", "")) : names;
    }

    private ConfigReleaseResponse.Builder response(long revision, StagedRelease release) {
        return ConfigReleaseResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .setRelease(release.value());
    }
}
