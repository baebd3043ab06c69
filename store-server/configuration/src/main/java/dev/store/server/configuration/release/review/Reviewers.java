package dev.store.server.configuration.release.review;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ReviewGrpc;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import io.grpc.MethodDescriptor;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Decides which principals may see, approve and reject a change request. */
final class Reviewers {
    private final Authorizer authorizer;

    Reviewers(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /**
     * A principal and, for a token, the principals that created it. Two principals whose lineages overlap may be the same person,
     * because the creator of a token has seen its secret.
     */
    Set<String> lineage(String principal) {
        Set<String> lineage = new LinkedHashSet<>();
        String next = principal;
        while (!next.isEmpty() && !next.startsWith(AccessTable.SYSTEM_PREFIX) && lineage.add(next)) {
            AccessTokenRecord token = next.startsWith(AccessTable.TOKEN_PREFIX)
                    ? authorizer.table().tokens().get(next.substring(AccessTable.TOKEN_PREFIX.length()))
                    : null;
            next = token == null ? "" : token.getCreatedBy();
        }
        return lineage;
    }

    boolean isRequester(Caller caller, StoredRequest request) {
        return !Collections.disjoint(
                lineage(caller.principal()), request.record().getRequesterLineageList());
    }

    boolean mayRead(Caller caller, StoredRequest request) {
        return request.allows(authorizer.permissions(caller), AccessAction.ACCESS_ACTION_READ);
    }

    /** Whether a caller may see a request without its content. */
    boolean maySee(Caller caller, StoredRequest request) {
        return request.requester().equals(caller.principal()) || mayRead(caller, request);
    }

    /** Finds a request. One that the caller may not see does not exist for it, because a denial would name its entries. */
    StoredRequest find(KeyspaceView view, Caller caller, long id) {
        return StoredRequest.find(view, caller.namespace(), id)
                .filter(request -> maySee(caller, request))
                .orElseThrow(() -> new StoreException(
                        ErrorCode.REQUEST_NOT_FOUND,
                        "change request: " + id + " (expected: a request in namespace " + caller.namespace()
                                + " whose entries you may read)"));
    }

    void require(Caller caller, MethodDescriptor<?, ?> method, StoredRequest request, AccessAction action) {
        for (EntryName target : request.targets()) {
            authorizer.require(caller, method.getFullMethodName(), ConfigPermissions.permission(action, target));
        }
    }

    /** Fails unless the caller can approve the request now. */
    void requireApprovable(KeyspaceView view, Caller caller, StoredRequest request) {
        requireApprovable(
                view,
                caller,
                request,
                needed ->
                        authorizer.require(caller, ReviewGrpc.getApproveMethod().getFullMethodName(), needed));
    }

    /** Why the caller cannot approve the request now; empty if it can. The caller has not tried, so nothing is audited. */
    String obstacle(KeyspaceView view, Caller caller, StoredRequest request) {
        try {
            requireApprovable(view, caller, request, authorizer.permissions(caller)::require);
            return "";
        } catch (StoreException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void requireApprovable(
            KeyspaceView view, Caller caller, StoredRequest request, Consumer<RequiredPermission> require) {
        request.requireOpen();
        request.changedTarget(view).ifPresent(target -> {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "change request " + request.id() + " is stale, because " + target
                            + " has changed since it was submitted; reject it and submit the change again",
                    Map.of("entry", target.toString()),
                    null);
        });
        requireAuthenticated(caller, "approve");
        if (isRequester(caller, request)) {
            String why = request.requester().equals(caller.principal())
                    ? " submitted this request"
                    : " counts as the requester, " + request.requester() + ", because a token stands for its creator";
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    caller.principal() + why + "; another principal must approve it",
                    Map.of("reason", "own request"),
                    null);
        }
        List<EntryName> targets = request.targets();
        for (int i = 0; i < targets.size(); i++) {
            for (AccessAction action : List.of(
                    AccessAction.ACCESS_ACTION_APPROVE,
                    AccessAction.ACCESS_ACTION_READ,
                    RequestedWrite.action(request.kindOf(i)))) {
                require.accept(ConfigPermissions.permission(action, targets.get(i)));
            }
        }
    }

    /** Anyone can be anonymous, so an anonymous caller is never a second principal. */
    static void requireAuthenticated(Caller caller, String verb) {
        if (caller.principal().isEmpty()) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "an anonymous caller cannot " + verb + " a change request; log in first");
        }
    }
}
