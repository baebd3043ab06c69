package dev.store.server.regions;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionDetachResponse;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionImportResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionPauseRequest;
import dev.store.api.v1.RegionPauseResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.regions.copy.CopiedData;
import dev.store.server.regions.copy.WentBack;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Changes what the namespaces import. Everything is checked before the first write. The methods block. */
record ImportChanges(RegionContext context, SourceClients sources) {

    private static final int ATTEMPTS = 5;
    private static final Duration AGREEMENT = Duration.ofMinutes(10);
    private static final String METHOD = RegionsGrpc.getImportMethod().getFullMethodName();

    /** Waits until the views are current, and returns their revision. */
    long begin() {
        return context.fresh().join();
    }

    /**
     * Repeats a change that makes all its checks anew and writes once. It can conflict without any other operator, because the regions
     * update a group's home in the background.
     */
    private static <T> T repeated(Supplier<T> change) {
        for (int attempt = 1; ; attempt++) {
            try {
                return change.get();
            } catch (StoreException e) {
                if (e.code() != ErrorCode.VERSION_CONFLICT || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    RegionImportResponse add(Caller caller, RegionImportRequest request) {
        return repeated(() -> tryAdd(caller, request));
    }

    private RegionImportResponse tryAdd(Caller caller, RegionImportRequest request) {
        ImportId id = new ImportId(caller.namespace(), RegionNames.region("region", request.getRegion()));
        RegionSelection added = Selections.validated(request.getSelection());
        if (Selections.isEmpty(added)) {
            throw Requests.invalid("selection: empty (expected: at least one service or group)");
        }
        long checked = begin();
        long revision = checked;
        RegionLink link = link(id.region());
        RegionView.Stored<RegionImportRecord> before = context.regions().imported(id);
        RegionSelection selection = Selections.union(before.value().getSelection(), added);
        List<String> groups = request.getReplace()
                ? added.getGroupsList()
                : Selections.without(
                        added.getGroupsList(), before.value().getSelection().getGroupsList());
        Requests.between(
                "imports",
                context.regions().imports().size() + (before.revision() == 0 ? 1 : 0),
                0,
                RegionLimits.IMPORTS);
        requireSafe(id, link, added);
        requireRunning(id, before.value(), request);
        requireClearance(caller, id, groups, request.getOverrideReason());
        CopyDifferences.Builder differences = CopyDifferences.newBuilder();
        try (StoreClient source = sources.open(link)) {
            List<String> secret = Selections.without(
                    selection.getSecretGroupsList(),
                    Selections.without(selection.getGroupsList(), added.getGroupsList()));
            RegionSelection compared = added.toBuilder()
                    .clearSecretGroups()
                    .addAllSecretGroups(secret)
                    .build();
            requireRoom(id, compare(source, link, id, compared, differences));
        }
        if (!request.getReplace()) {
            groups.forEach(group -> requireEmpty(id, group));
        }
        if (!request.getDryRun()) {
            groups.forEach(group -> requireOverride(id, group, request.getOverrideReason()));
            RegionImportRecord.Builder after =
                    accepting(id, before.value(), groups, request.getOverrideReason(), revision);
            RecordCommand command = command(
                            caller, id, before, after.setSelection(selection).build(), false)
                    .whenNonePutAfter(RecordKey.of(RecordKind.REGION_IMPORT), revision);
            // Only the link writes a group that is already a copy.
            Selections.without(groups, before.value().getSelection().getGroupsList())
                    .forEach(group -> command.whenNonePutAfter(RecordKey.of(RecordKind.CONFIG, group), checked)
                            .whenNonePutAfter(RecordKey.of(RecordKind.CONFIG_SCHEMA, group), checked));
            groups.forEach(group -> new HomeRecords(context).imports(command, id, group));
            revision = commit(command);
        }
        return RegionImportResponse.newBuilder()
                .setHeader(context.server().headers().at(revision))
                .setDifferences(differences)
                .build();
    }

    private void requireRunning(ImportId id, RegionImportRecord before, RegionImportRequest request) {
        for (ImportId.Part part : ImportId.Part.values()) {
            if (context.regions().sync(id, part).value().getSourceRevision() == WentBack.UNREACHABLE_REVISION) {
                throw WentBack.error(id.region());
            }
        }

        if (before.getPaused()
                && (request.getReplace() || !request.getOverrideReason().isBlank())) {
            // The agreement would apply to a later state, which the operator has not seen.
            throw RegionContext.failed(id + " is paused; run \"store region resume\" first");
        }
    }

    private void requireSafe(ImportId id, RegionLink link, RegionSelection added) {
        for (String group : added.getGroupsList()) {
            String home = context.regions().home(id.namespace(), group).orElse(id.region());
            if (!home.equals(id.region())) {
                throw RegionContext.failed(
                        "group " + group + " is already a copy from region " + home + "; detach it first");
            }
        }
        if (added.getSecretGroupsCount() > 0 && link.getCredential().isEmpty()) {
            throw RegionContext.failed("secrets need TLS, but the link to " + id.region() + " has no credential");
        }
        if (added.getSecretGroupsCount() > 0
                && context.server().authorizer().table().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            throw RegionContext.failed(
                    "this cluster does not enforce access control, so every client could read the secrets");
        }
    }

    private void requireEmpty(ImportId id, String group) {
        if (has(id, RecordKey.of(RecordKind.CONFIG, group), row -> ConfigHeads.isLive(ConfigHeads.parse(row.value())))
                || has(id, RecordKey.of(RecordKind.CONFIG_SCHEMA, group), row -> true)) {
            throw RegionContext.failed(
                    "group " + group + " has local entries or schemas, which the copy would replace or delete;"
                            + " see the differences with --replace --dry-run");
        }
    }

    private void requireOverride(ImportId id, String group, String overrideReason) {
        try (KeyspaceView view = context.server().replica().view()) {
            boolean ruled = Stream.of(
                            RecordKey.of(RecordKind.APPROVAL_RULE), RecordKey.of(RecordKind.APPROVAL_RULE, group, ""))
                    .anyMatch(key ->
                            view.get(Scope.records(id.namespace()).key(key), 0).isPresent());
            if (ruled && overrideReason.isBlank()) {
                throw RegionContext.failed("group " + group
                        + " has an approval rule here, which its first copy must override (--override REASON)");
            }
        }
    }

    private void requireClearance(Caller caller, ImportId id, List<String> groups, String overrideReason) {
        Requests.between("length of override_reason", overrideReason.length(), 0, Limits.CONFIG_TEXT_CHARACTERS);
        Selections.onGroups(AccessAction.ACCESS_ACTION_MANAGE, id.namespace(), groups)
                .forEach(needed -> context.server().authorizer().require(caller, METHOD, needed));
        if (!overrideReason.isBlank()) {
            Selections.onGroups(AccessAction.ACCESS_ACTION_OVERRIDE, id.namespace(), groups)
                    .forEach(needed -> context.server().authorizer().require(caller, METHOD, needed));
        }
    }

    private boolean has(ImportId id, ByteString prefix, Predicate<KeyRecord> wanted) {
        try (KeyspaceView view = context.server().replica().view();
                KeyspaceView.KeyCursor rows =
                        view.scan(KeyRange.prefix(Scope.records(id.namespace()).key(prefix)), 0)) {
            while (rows.next()) {
                if (wanted.test(rows.keyRecord())) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Adds the differences to the source. Fails if the source refuses the selection. */
    private CopiedData.Growth compare(
            StoreClient source,
            RegionLink link,
            ImportId id,
            RegionSelection selection,
            CopyDifferences.Builder differences) {
        RegionDescribeResponse described = SourceClients.describe(source, id.region(), id.namespace(), selection);
        if (!described.getHistory().equals(link.getHistory())) {
            throw RegionContext.otherHistory(id.region());
        }
        long keys = 0;
        long bytes = 0;
        for (ImportId.Part part : ImportId.Part.values()) {
            CopiedData.Growth growth = context.part(part).compare(id, part.of(selection), described, differences);
            keys += growth.keys();
            bytes += growth.bytes();
        }
        return new CopiedData.Growth(keys, bytes);
    }

    private void requireRoom(ImportId id, CopiedData.Growth growth) {
        for (ImportLimit limit : context.server().quotas().limits(id.namespace(), growth.keys(), growth.bytes(), 0)) {
            if (limit.getNeeded() > Math.max(0, limit.getFree())) {
                throw new StoreException(
                        ErrorCode.QUOTA_EXCEEDED,
                        "the copy needs about " + limit.getNeeded() + " " + limit.getName() + ", but only "
                                + Math.max(0, limit.getFree()) + " are free; import less, or raise the quota");
            }
        }
    }

    /** Compares the imports from a source and, unless this is a dry run, lets their next copy make them equal to it. */
    void accept(
            Caller caller,
            StoreClient source,
            RegionLink link,
            SetLinkRequest request,
            SetLinkResponse.Builder response) {
        Requests.between("namespaces", request.getNamespacesCount(), 0, RegionLimits.IMPORTS);
        Map<ImportId, RegionView.Stored<RegionImportRecord>> all =
                Maps.toMap(of(link.getRegion()), context.regions()::imported);
        for (String namespace : request.getNamespacesList()) {
            if (!all.containsKey(new ImportId(namespace, link.getRegion()))) {
                throw new StoreException(
                        ErrorCode.REGION_NOT_FOUND,
                        "a named namespace imports nothing from region " + link.getRegion()
                                + "; see \"store region status\"");
            }
        }
        all.forEach((id, settings) -> {
            if (request.getNamespacesCount() == 0 || request.getNamespacesList().contains(id.namespace())) {
                requireClearance(
                        caller, id, settings.value().getSelection().getGroupsList(), request.getOverrideReason());
                CopyDifferences.Builder differences = response.getDifferences().toBuilder();
                try {
                    var _ = compare(source, link, id, settings.value().getSelection(), differences);
                    response.setDifferences(differences).addNamespaces(id.namespace());
                } catch (StoreException e) {
                    response.addProblems(id + ": " + e.getMessage());
                }
            }
        });
        if (request.getDryRun()) {
            return;
        }
        all.forEach((id, before) -> {
            if (response.getNamespacesList().contains(id.namespace())) {
                List<String> groups = before.value().getSelection().getGroupsList();
                long revision = context.server().records().reached();
                RegionImportRecord after = accepting(id, before.value(), groups, request.getOverrideReason(), revision)
                        .setPaused(false)
                        .build();
                commit(command(caller, id, before, after, true));
            } else if (response.getHistoryChanged()) {
                stop(caller, id, before.value().getSelection());
            }
        });
    }

    /** Keeps an import from following a history that an operator has accepted only for others. */
    private void stop(Caller caller, ImportId id, RegionSelection selection) {
        RecordCommand command = RecordCommand.by(caller.in(id.namespace()));
        for (ImportId.Part part : ImportId.Part.values()) {
            if (part.isIn(selection)) {
                command.put(
                        id.syncKey(part),
                        context.regions().sync(id, part).value().toBuilder()
                                .setSourceRevision(WentBack.UNREACHABLE_REVISION)
                                .build());
            }
        }
        commit(command);
    }

    /** An earlier agreement that no copy has used yet stays, unless it would gain or lose an override. */
    private RegionImportRecord.Builder accepting(
            ImportId id, RegionImportRecord before, List<String> groups, String overrideReason, long revision) {
        List<String> earlier = Selections.without(
                ImportFence.accepted(
                        before,
                        context.regions().sync(id, ImportId.Part.CONFIGURATION).value()),
                groups);
        if (groups.isEmpty()) {
            return before.toBuilder()
                    .clearAcceptedGroups()
                    .addAllAcceptedGroups(earlier)
                    .setOverrideReason(earlier.isEmpty() ? "" : before.getOverrideReason());
        }
        if (!earlier.isEmpty() && before.getOverrideReason().isEmpty() != overrideReason.isBlank()) {
            throw RegionContext.failed(
                    id + " has not finished its first copy of " + String.join(", ", earlier) + "; wait for that");
        }
        return before.toBuilder()
                .clearAcceptedGroups()
                .addAllAcceptedGroups(Selections.union(earlier, groups))
                .setAcceptedAt(revision)
                .setAcceptedUntilMs(System.currentTimeMillis() + AGREEMENT.toMillis())
                .setOverrideReason(overrideReason.strip());
    }

    RegionDetachResponse detach(Caller caller, RegionDetachRequest request) {
        return repeated(() -> tryDetach(caller, request));
    }

    private RegionDetachResponse tryDetach(Caller caller, RegionDetachRequest request) {
        ImportId id = new ImportId(caller.namespace(), RegionNames.region("region", request.getRegion()));
        RegionSelection removed = Selections.validated(request.getSelection());
        begin();
        RegionView.Stored<RegionImportRecord> before = context.regions().imported(id);
        HomeRecords homes = new HomeRecords(context);
        RegionSelection moved = RegionSelection.newBuilder()
                .addAllGroups(removed.getGroupsList().stream()
                        .filter(group -> homes.canDetach(id, group, request.getSplit()))
                        .toList())
                .build();
        RegionSelection unknown =
                Selections.without(Selections.without(removed, before.value().getSelection()), moved);
        if (Selections.isEmpty(removed) || !Selections.isEmpty(unknown)) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    id + " does not have "
                            + String.join(", ", Selections.union(unknown.getServicesList(), unknown.getGroupsList()))
                            + "; name services and groups as \"store region status\" shows them");
        }
        RegionSelection rest = Selections.without(before.value().getSelection(), removed);
        RegionImportRecord after = before.value().toBuilder()
                .setSelection(rest)
                .setPaused(before.value().getPaused() && rest.getGroupsCount() > 0)
                .clearAcceptedGroups()
                .addAllAcceptedGroups(
                        Selections.without(before.value().getAcceptedGroupsList(), removed.getGroupsList()))
                .build();
        boolean moves = removed.getGroupsCount() > 0 && !request.getSplit();
        if (moves) {
            var _ = homes.enable().join();
        }
        RecordCommand command = command(caller, id, before, after, false);
        removed.getGroupsList().forEach(group -> homes.detach(command, id, group, request.getSplit()));
        return RegionDetachResponse.newBuilder()
                .setHeader(context.server().headers().at(commit(command)))
                .addAllWarnings(
                        moves && !homes.isEnabled()
                                ? List.of("region " + id.region()
                                        + " will not learn of this, and goes on accepting writes, because this cluster is"
                                        + " below feature level " + FeatureLevel.STAGED_RELEASES)
                                : List.of())
                .build();
    }

    RegionPauseResponse pause(Caller caller, RegionPauseRequest request) {
        long revision = begin();
        link(RegionNames.region("region", request.getRegion()));
        RegionPauseResponse.Builder response = RegionPauseResponse.newBuilder();
        for (ImportId id : of(request.getRegion())) {
            RegionView.Stored<RegionImportRecord> before = context.regions().imported(id);
            if ((request.getAllNamespaces() || id.namespace().equals(caller.namespace()))
                    && before.value().getSelection().getGroupsCount() > 0) {
                response.addNamespaces(id.namespace());
                if (before.value().getPaused() != request.getPaused()) {
                    revision = write(
                            caller,
                            id,
                            before,
                            before.value().toBuilder()
                                    .setPaused(request.getPaused())
                                    .build());
                }
            }
        }
        return response.setHeader(context.server().headers().at(revision)).build();
    }

    RegionLink link(String region) {
        RegionView.Stored<RegionLink> link = context.regions().links().get(region);
        if (link == null) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    "there is no link to region " + region + "; add it with \"store region add\"");
        }
        return link.value();
    }

    List<ImportId> of(String region) {
        return context.regions().imports().keySet().stream()
                .filter(id -> id.region().equals(region))
                .toList();
    }

    long write(Caller caller, ImportId id, RegionView.Stored<RegionImportRecord> before, RegionImportRecord after) {
        return commit(command(caller, id, before, after, false));
    }

    /**
     * An import that selects nothing is deleted. A part that selects more than before loses its proof, which did not cover that.
     *
     * @param anew whether both parts lose their proof, because the source may have gone back
     */
    private static RecordCommand command(
            Caller caller,
            ImportId id,
            RegionView.Stored<RegionImportRecord> before,
            RegionImportRecord after,
            boolean anew) {
        RecordCommand command = RecordCommand.by(caller.in(id.namespace())).whenModifiedAt(id.key(), before.revision());
        for (ImportId.Part part : ImportId.Part.values()) {
            RegionSelection added = part.of(
                    Selections.without(after.getSelection(), before.value().getSelection()));
            if (anew || part.isIn(added) || !part.isIn(after.getSelection())) {
                command.delete(id.syncKey(part));
            }
        }
        return Selections.isEmpty(after.getSelection()) ? command.delete(id.key()) : command.put(id.key(), after);
    }

    long commit(RecordCommand command) {
        CommandResult result =
                context.server().records().commitAndAwaitViews(command.build()).join();
        if (!result.getTxn().getSucceeded()) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT, "the link, the import or its groups have just changed; try again");
        }
        return result.getRevision();
    }
}
