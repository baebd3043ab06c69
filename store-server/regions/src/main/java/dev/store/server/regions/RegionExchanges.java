package dev.store.server.regions;

import com.google.common.base.Ascii;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.RegionExchangeRequest;
import dev.store.api.v1.RegionExchangeResponse;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionLink;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.regions.GroupHomes;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.peer.v1.NoteCopiesResponse;
import dev.store.server.peer.v1.RegionPeerGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code Regions.Exchange}. A link's role can only read, like that of many applications, but this call can make a group read-only.
 * The name of the role therefore says for which region its holder speaks.
 */
record RegionExchanges(RegionContext context, CopyingRegions copying) {
    static final MethodPermission<RegionExchangeRequest> PERMISSION =
            MethodPermission.reads((permissions, _, request) -> {
                if (permissions.grants().stream().anyMatch(grant -> grant.role().equals(role(request.getRegion())))) {
                    permissions.requireAny();
                } else {
                    permissions.require(
                            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE));
                }
            });

    private static final int MAX_ERROR_CHARACTERS = 1_000;
    private static final long MEMBER_TIMEOUT_SECONDS = 2;

    static String role(String region) {
        return "link-" + region;
    }

    CompletableFuture<RegionExchangeResponse> respond(Caller caller, RegionExchangeRequest request) {
        String region = RegionNames.region("region", request.getRegion());
        List<GroupHome> heard = HomeRecords.validated(request.getHomesList());
        Requests.between("imports", request.getImportsCount(), 0, RegionLimits.IMPORTS);
        CopyingRegion report = CopyingRegion.newBuilder()
                .setRegion(region)
                .addAllImports(request.getImportsList().stream()
                        .map(RegionExchanges::validated)
                        .toList())
                .build();
        PermissionSet permissions = context.server().authorizer().permissions(caller);
        return context.fresh()
                .thenCompose(_ -> {
                    requirePeer(request);
                    share(report);
                    return new HomeRecords(context)
                            .merge(
                                    caller,
                                    heard.stream()
                                            .filter(home -> mayKnow(permissions, region, stored(home), home))
                                            .toList());
                })
                .thenApply(_ -> RegionExchangeResponse.newBuilder()
                        .setHeader(context.server()
                                .headers()
                                .at(context.server().records().reached()))
                        .setHistory(context.history())
                        .addAllHomes(context.regions().moved().stream()
                                .filter(home -> mayKnow(permissions, region, home, home))
                                .toList())
                        .build());
    }

    private GroupHome stored(GroupHome heard) {
        return context.regions().moved(heard.getNamespace(), heard.getGroup()).value();
    }

    private static boolean mayKnow(PermissionSet permissions, String region, GroupHome stored, GroupHome home) {
        return GroupHomes.names(stored, region)
                || Selections.onGroups(AccessAction.ACCESS_ACTION_READ, home.getNamespace(), List.of(home.getGroup()))
                        .allMatch(permissions::allows);
    }

    /** A copy of a region that was restored for a drill has that region's name and credential. */
    private void requirePeer(RegionExchangeRequest request) {
        String own = context.regions().own();
        if (!request.getSource().equals(own) || request.getRegion().equals(own)) {
            throw RegionContext.failed("the link's endpoints lead to a member whose cluster.region is \"" + own + "\"");
        }
        RegionView.Stored<RegionLink> link = context.regions().links().get(request.getRegion());
        if (link != null && !link.value().getHistory().equals(request.getHistory())) {
            throw RegionContext.failed("region " + own + " knows another history of region " + request.getRegion()
                    + "; if this cluster has replaced that one, run \"store region resume " + request.getRegion()
                    + " --accept\" there");
        }
    }

    private static RegionImport validated(RegionImport reported) {
        RegionImport.Builder one = RegionImport.newBuilder()
                .setNamespace(Requests.namespace(reported.getNamespace()))
                .setRegion(RegionNames.region("imports.region", reported.getRegion()))
                .setSelection(Selections.validated(reported.getSelection()));
        if (reported.hasServices()) {
            one.setServices(brief(reported.getServices()));
        }
        if (reported.hasConfiguration()) {
            one.setConfiguration(brief(reported.getConfiguration()));
        }
        return one.build();
    }

    private static CopyStatus.Builder brief(CopyStatus copy) {
        return copy.toBuilder().clearKept().setError(Ascii.truncate(copy.getError(), MAX_ERROR_CHARACTERS, "..."));
    }

    /** A member that misses a report gets the next one. */
    private void share(CopyingRegion report) {
        var _ = ClusterSurvey.all(
                context.server().replica().info(),
                () -> {
                    copying.note(report);
                    return NoteCopiesResponse.getDefaultInstance();
                },
                member -> RegionPeerGrpc.newFutureStub(
                                context.server().members().channel(member.clientEndpoint()))
                        .withDeadlineAfter(MEMBER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .noteCopies(report));
    }
}
