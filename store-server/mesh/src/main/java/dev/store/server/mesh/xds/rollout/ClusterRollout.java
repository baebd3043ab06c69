package dev.store.server.mesh.xds.rollout;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.peer.ClusterSurvey.Result;
import dev.store.server.kernel.records.Records;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.peer.v1.LocalRolloutRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves {@code Xds.Rollout}: asks all members for the rollout status of a change, and adds up their responses. */
public final class ClusterRollout {
    /** The caller must be able to read every entry that it asks about. */
    public static final MethodPermission<XdsRolloutRequest> PERMISSION =
            MethodPermission.reads((permissions, caller, request) -> {
                List<String> entries = entries(request);
                for (String entry : entries.isEmpty() ? List.of(PolicyParser.GROUP + "/") : entries) {
                    permissions.require(RequiredPermission.read(
                            AccessKind.ACCESS_KIND_CONFIGURATION, caller.namespace(), NameRange.of(entry)));
                }
            });

    private static final RequiredPermission LIST_CLIENTS =
            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ);

    private final Function<LocalRolloutRequest, CompletableFuture<List<Result<XdsRolloutResponse>>>> members;
    private final Records records;
    private final Authorizer authorizer;
    private final ResponseHeaders headers;

    /**
     * Creates the component.
     *
     * @param members sends a request to all members, including this one
     */
    public ClusterRollout(
            Function<LocalRolloutRequest, CompletableFuture<List<Result<XdsRolloutResponse>>>> members,
            Records records,
            Authorizer authorizer,
            ResponseHeaders headers) {
        this.members = members;
        this.records = records;
        this.authorizer = authorizer;
        this.headers = headers;
    }

    private static List<String> entries(XdsRolloutRequest request) {
        return Stream.concat(
                        request.getServicesList().stream().map(name -> PolicyParser.GROUP + "/" + name),
                        request.getGatewaysList().stream().map(name -> "store.gateway/" + name))
                .toList();
    }

    /** The status among the clients of all members. */
    public CompletableFuture<XdsRolloutResponse> status(Caller caller, XdsRolloutRequest request) {
        int names = request.getServicesCount() + request.getGatewaysCount();
        if (names == 0 || names > Limits.CONFIG_RELEASE_ENTRIES) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "services and gateways: " + names + " names (expected: 1 to " + Limits.CONFIG_RELEASE_ENTRIES
                            + ")");
        }
        return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(current -> {
            if (request.getRevision() < 0 || request.getRevision() > current) {
                throw new StoreException(
                        ErrorCode.INVALID_ARGUMENT,
                        "revision: " + request.getRevision() + " (expected: 0 to " + current
                                + ", the current revision)");
            }
            XdsRolloutRequest change = request.toBuilder()
                    .setNamespace(caller.namespace())
                    .setRevision(request.getRevision() == 0 ? current : request.getRevision())
                    .build();
            // The permission is checked only if there are reasons to show, because a denial is audited.
            return survey(change, false)
                    .thenCompose(status -> status.getRejected() > 0 && mayListClients(caller)
                            ? survey(change, true)
                            : CompletableFuture.completedFuture(status));
        });
    }

    private boolean mayListClients(Caller caller) {
        return authorizer
                .filter(caller, XdsGrpc.getRolloutMethod().getFullMethodName())
                .allows(LIST_CLIENTS);
    }

    private CompletableFuture<XdsRolloutResponse> survey(XdsRolloutRequest change, boolean allReasons) {
        return members.apply(LocalRolloutRequest.newBuilder()
                        .setChange(change)
                        .setAllReasons(allReasons)
                        .build())
                .thenApply(results -> {
                    RolloutTally tally = new RolloutTally();
                    for (Result<XdsRolloutResponse> result : results) {
                        XdsRolloutResponse response = result.response();
                        if (response == null) {
                            tally.silent(result.member().name());
                        } else {
                            tally.add(response);
                        }
                    }
                    return tally.response().setHeader(headers.now()).build();
                });
    }
}
