package dev.store.server.keys.access;

import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.DecidingGrant;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.access.HeldGrant;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.keys.accounts.AccountValidation;
import java.util.List;

/** Serves {@code WhoAmI} and {@code CheckAccess}: the caller's identity, and whether a principal has a permission. */
final class PermissionQueries {
    private final Authorizer authorizer;
    private final ResponseHeaders headers;

    PermissionQueries(Authorizer authorizer, ResponseHeaders headers) {
        this.authorizer = authorizer;
        this.headers = headers;
    }

    /** The caller's principal, or the anonymous user if it has not authenticated. */
    static String name(Caller caller) {
        return caller.principal().isEmpty() ? AccessTable.ANONYMOUS : caller.principal();
    }

    /** Whether the request is about the caller itself. */
    static boolean isSelf(Caller caller, String principal) {
        return principal.isEmpty() || principal.equals(name(caller));
    }

    WhoAmIResponse respond(Caller caller, WhoAmIRequest request) {
        AccessTable table = authorizer.table();
        String principal = name(caller);
        Credential stored = table.credentials().get(caller.credential());
        return WhoAmIResponse.newBuilder()
                .setHeader(headers.now())
                .setPrincipal(principal)
                .addAllRoles(table.rolesOf(caller))
                .addAllGrants(table.permissions(caller).grants().stream()
                        .map(HeldGrant::grant)
                        .toList())
                .setExpiresAtMs(stored == null ? caller.claims().expiresAtMs() : stored.expiresAtMs())
                .setMode(table.mode())
                .build();
    }

    CheckAccessResponse respond(Caller caller, CheckAccessRequest request) {
        AccessTable table = authorizer.table();
        boolean self = isSelf(caller, request.getPrincipal());
        if (!self) {
            requireExists(table, request.getPrincipal());
        }
        RequiredPermission required = required(caller, request);
        PermissionSet permissions = self ? table.permissions(caller) : table.permissions(request.getPrincipal());
        CheckAccessResponse.Builder response = CheckAccessResponse.newBuilder().setHeader(headers.now());
        List<HeldGrant> deciding = permissions.decidingGrants(required);
        if (deciding.isEmpty()) {
            return response.setReason(reason(permissions, required)).build();
        }
        deciding.forEach(grant -> response.addDeciding(
                DecidingGrant.newBuilder().setRole(grant.role()).setGrant(grant.grant())));
        return response.setAllowed(true).build();
    }

    private static RequiredPermission required(Caller caller, CheckAccessRequest request) {
        AccessKind kind = request.getKind();
        AccessAction action = request.getAction();
        if (kind == AccessKind.ACCESS_KIND_UNSPECIFIED || kind == AccessKind.UNRECOGNIZED) {
            throw AccountValidation.invalid("kind", String.valueOf(request.getKindValue()), "a kind such as KEYS");
        }
        if (action == AccessAction.ACCESS_ACTION_UNSPECIFIED || action == AccessAction.UNRECOGNIZED) {
            throw AccountValidation.invalid(
                    "action", String.valueOf(request.getActionValue()), "READ, WRITE or MANAGE");
        }
        return kind == AccessKind.ACCESS_KIND_CLUSTER || kind == AccessKind.ACCESS_KIND_ACCESS
                ? RequiredPermission.of(kind, action)
                : new RequiredPermission(
                        List.of(action),
                        kind,
                        caller.namespace(),
                        request.hasNames() ? NameRange.of(request.getNames()) : NameRange.ALL);
    }

    private static String reason(PermissionSet permissions, RequiredPermission required) {
        try {
            permissions.require(required);
            return "";
        } catch (StoreException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Fails unless the principal exists. The anonymous user needs no record. */
    private static void requireExists(AccessTable table, String principal) {
        if (principal.startsWith(AccessTable.PROVIDER_PREFIX)) {
            throw AccountValidation.invalid(
                    "principal",
                    PrintableText.of(principal),
                    "a user or a token; the roles of an identity provider's principal depend on its"
                            + " credential, so it can only check its own access");
        }
        if (principal.startsWith(AccessTable.TOKEN_PREFIX)) {
            String token = principal.substring(AccessTable.TOKEN_PREFIX.length());
            if (!table.tokens().containsKey(token)) {
                throw AccountValidation.tokenNotFound(token);
            }
        } else if (!principal.equals(AccessTable.ANONYMOUS) && !table.users().containsKey(principal)) {
            throw AccountValidation.userNotFound(principal);
        }
    }
}
