package dev.store.raft.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;

/**
 * A grant that a principal holds through one of its roles.
 *
 * @param role the name of the role
 * @param grant the grant as stored in the role
 * @param names the range of names that the grant covers
 */
public record HeldGrant(String role, Grant grant, NameRange names) {
    HeldGrant(String role, Grant grant) {
        this(role, grant, grant.hasNames() ? NameRange.of(grant.getNames()) : NameRange.ALL);
    }

    /** Whether the grant allows an action on at least some names of a kind in a namespace. */
    public boolean appliesTo(AccessAction action, AccessKind kind, String namespace) {
        return grant.getKind() == kind && grant.getActionsList().contains(action) && covers(kind, namespace);
    }

    private boolean covers(AccessKind kind, String namespace) {
        if (kind == AccessKind.ACCESS_KIND_CLUSTER || kind == AccessKind.ACCESS_KIND_ACCESS) {
            return true;
        }
        String pattern = grant.getNamespace();
        if (pattern.isEmpty()) {
            return namespace.equals("default");
        }
        return pattern.endsWith("*")
                ? namespace.startsWith(pattern.substring(0, pattern.length() - 1))
                : namespace.equals(pattern);
    }
}
