package dev.store.server.regions;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.EvacuateResponse;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RemoveLinkRequest;
import dev.store.api.v1.RemoveLinkResponse;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.EvacuationRecord;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.raft.v1.RegionLinkRecord;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.records.RecordCommand;
import java.util.List;

/** Adds, changes and removes links, and evacuates the region. The methods block. */
record LinkChanges(RegionContext context, SourceClients sources, ImportChanges imports) {

    private static final int MAX_NAME_CHARACTERS = 253;

    SetLinkResponse set(Caller caller, SetLinkRequest request) {
        String region = RegionNames.region("region", request.getLink().getRegion());
        Requests.between(
                "length of server_name", request.getLink().getServerName().length(), 0, MAX_NAME_CHARACTERS);
        if (!request.getAccept()
                && !request.getDryRun()
                && (request.getNamespacesCount() > 0
                        || !request.getOverrideReason().isEmpty())) {
            throw Requests.invalid("namespaces or override_reason: given alone (expected: with accept)");
        }
        imports.begin();
        RegionView.Stored<RegionLink> before = context.regions().links().get(region);
        RegionLink link = request.getLink().getEndpointsCount() == 0 ? imports.link(region) : request.getLink();
        requireAllowed(link, before == null);
        try (StoreClient source = sources.open(link)) {
            String history = identify(source, region);
            boolean changed = before != null && !before.value().getHistory().equals(history);
            SetLinkResponse.Builder response =
                    SetLinkResponse.newBuilder().setHistory(history).setHistoryChanged(changed);
            String seen = request.getLink().getHistory();
            if (request.getAccept() ? !seen.isEmpty() && !seen.equals(history) : changed && !request.getDryRun()) {
                throw RegionContext.otherHistory(region);
            }
            RegionLink pinned = link.toBuilder().setHistory(history).build();
            if (request.getAccept() || request.getDryRun()) {
                imports.accept(caller, source, pinned, request, response);
            }
            long revision = request.getDryRun()
                    ? context.server().records().reached()
                    : imports.commit(RecordCommand.by(caller.in(""))
                            .whenModifiedAt(RegionView.linkKey(region), before == null ? 0 : before.revision())
                            .put(
                                    RegionView.linkKey(region),
                                    RegionLinkRecord.newBuilder()
                                            .setLink(pinned)
                                            .build()));
            return response.setHeader(context.server().headers().at(revision)).build();
        }
    }

    private void requireAllowed(RegionLink link, boolean isNew) {
        if (context.regions().own().isEmpty()) {
            throw RegionContext.failed("this cluster has no name as a region; set cluster.region on all members");
        }
        if (link.getRegion().equals(context.regions().own())) {
            throw RegionContext.failed("region " + link.getRegion() + " is this cluster; a link leads to another one");
        }
        Requests.between("links", context.regions().links().size() + (isNew ? 1 : 0), 0, RegionLimits.LINKS);
        boolean secrets = imports.of(link.getRegion()).stream()
                .anyMatch(id ->
                        context.regions().imported(id).value().getSelection().getSecretGroupsCount() > 0);
        if (secrets && link.getCredential().isEmpty()) {
            throw RegionContext.failed(
                    "the link to " + link.getRegion() + " carries secrets, so it needs TLS and a credential");
        }
    }

    /** Returns the history of the source, if it is the region that the operator means. */
    private String identify(StoreClient source, String region) {
        RegionDescribeResponse described =
                SourceClients.describe(source, region, "", RegionSelection.getDefaultInstance());
        if (described.getHistory().equals(context.history())) {
            throw RegionContext.failed("the endpoints lead to this cluster itself; a link leads to another one");
        }
        if (!described.getRegion().equals(region)) {
            throw RegionContext.failed("the endpoints lead to a cluster whose cluster.region is "
                    + (described.getRegion().isEmpty() ? "not set" : described.getRegion()) + " (expected: " + region
                    + ")");
        }
        return described.getHistory();
    }

    /** The imports go first, so that a removal that stops halfway can be repeated. */
    RemoveLinkResponse remove(Caller caller, RemoveLinkRequest request) {
        String region = RegionNames.region("region", request.getRegion());
        long checked = imports.begin();
        List<ImportId> affected = imports.of(region);
        if (affected.isEmpty()) {
            imports.link(region);
        }
        for (ImportId id : affected) {
            List<String> groups =
                    context.regions().imported(id).value().getSelection().getGroupsList();
            if (!groups.isEmpty()) {
                throw RegionContext.failed(id + " has the groups " + String.join(", ", groups)
                        + ", which would become writable; run \"store region detach " + region + " -n " + id.namespace()
                        + "\" first");
            }
        }
        if (request.getDryRun()) {
            return RemoveLinkResponse.newBuilder()
                    .setHeader(context.server().headers().at(checked))
                    .build();
        }
        affected.forEach(id ->
                imports.write(caller, id, context.regions().imported(id), RegionImportRecord.getDefaultInstance()));
        long revision = imports.commit(RecordCommand.by(caller.in("")).delete(RegionView.linkKey(region)));
        return RemoveLinkResponse.newBuilder()
                .setHeader(context.server().headers().at(revision))
                .build();
    }

    EvacuateResponse evacuate(Caller caller, EvacuateRequest request) {
        imports.begin();
        if (request.getEvacuated() && context.regions().links().isEmpty()) {
            throw RegionContext.failed("this cluster has no link, so there is no region to evacuate to");
        }
        ByteString key = RecordKey.of(RecordKind.EVACUATION);
        RecordCommand command = RecordCommand.by(caller.in(""));
        long revision = imports.commit(
                request.getEvacuated() ? command.put(key, EvacuationRecord.getDefaultInstance()) : command.delete(key));
        return EvacuateResponse.newBuilder()
                .setHeader(context.server().headers().at(revision))
                .build();
    }
}
