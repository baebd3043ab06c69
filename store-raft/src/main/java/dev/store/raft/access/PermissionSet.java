package dev.store.raft.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import java.util.List;
import java.util.Map;

/**
 * The permissions of one principal, with the methods that authorize an operation against them.
 *
 * <p>The state machine stores the denial messages in the replicated state, so they must not change.
 */
public final class PermissionSet {
    /** All permissions. Internal jobs have them, and so does every caller while access control is not enforced. */
    public static final PermissionSet ALL = new PermissionSet("", List.of(), true);

    private final String principal;
    private final List<HeldGrant> grants;
    private final boolean all;

    /** Whether this is a copy made by {@link #forOneRequest}. Other instances are shared between threads and never change. */
    private boolean tracksChecks;

    private boolean checked;

    private String note = "";

    private PermissionSet(String principal, List<HeldGrant> grants, boolean all) {
        this.principal = principal;
        this.grants = grants;
        this.all = all;
    }

    PermissionSet(String principal, List<HeldGrant> grants) {
        this(principal, List.copyOf(grants), false);
    }

    /** The same permissions, with a remark that is appended to the text of each denial. */
    PermissionSet withNote(String text) {
        PermissionSet noted = new PermissionSet(principal, grants);
        noted.note = "; " + text;
        return noted;
    }

    /** All grants, in the order of the roles. */
    public List<HeldGrant> grants() {
        return grants;
    }

    /** Returns a copy for one thread and one request, which records whether any permission was checked. */
    public PermissionSet forOneRequest() {
        PermissionSet copy = new PermissionSet(principal, grants, all);
        copy.note = note;
        copy.tracksChecks = true;
        return copy;
    }

    /**
     * Declares that the request deliberately needs no permission, such as a login or a query for the caller's own
     * identity.
     */
    public void requireNothing() {
        markChecked();
    }

    /** Fails with {@code PERMISSION_DENIED} unless a {@code demand} method of this {@link #forOneRequest copy} was called. */
    public void failUnlessChecked() {
        if (!checked) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    "the request names nothing that a permission could be checked for (expected: a request that names its data)",
                    Map.of("principal", principal.isEmpty() ? AccessTable.ANONYMOUS : principal),
                    null);
        }
    }

    private void markChecked() {
        if (tracksChecks) {
            checked = true;
        }
    }

    /** Whether the required permission is granted. */
    public boolean allows(RequiredPermission require) {
        if (all) {
            return true;
        }
        // The usual case, without allocation: one grant covers all the names.
        for (HeldGrant grant : grants) {
            if (grant.appliesTo(require.anyOf().get(0), require.kind(), require.namespace())
                    && grant.names().contains(require.names())) {
                return true;
            }
        }
        return !decidingGrants(require).isEmpty();
    }

    /** Fails with {@code PERMISSION_DENIED} unless the required permission is granted. */
    public void require(RequiredPermission require) {
        markChecked();
        if (!allows(require)) {
            throw denied(require.text());
        }
    }

    /** The grants that together give the required permission; empty if it is not granted. */
    public List<HeldGrant> decidingGrants(RequiredPermission require) {
        for (AccessAction action : require.anyOf()) {
            List<HeldGrant> about = grants.stream()
                    .filter(grant -> grant.appliesTo(action, require.kind(), require.namespace()))
                    .toList();
            for (HeldGrant grant : about) {
                if (grant.names().contains(require.names())) {
                    return List.of(grant);
                }
            }
            if (about.size() > 1
                    && require.names()
                            .isCoveredBy(about.stream().map(HeldGrant::names).toList())) {
                return about.stream()
                        .filter(grant -> grant.names().overlaps(require.names()))
                        .toList();
            }
        }
        return List.of();
    }

    /** Whether an action is allowed on at least one name of a kind in a namespace. */
    public boolean allowsSome(AccessAction action, AccessKind kind, String namespace) {
        return all || grants.stream().anyMatch(grant -> grant.appliesTo(action, kind, namespace));
    }

    /** Whether a permission is granted on at least one of its names. */
    public boolean allowsPart(RequiredPermission required) {
        return required.anyOf().stream()
                .flatMap(action -> allowedNames(action, required.kind(), required.namespace()).stream())
                .anyMatch(required.names()::overlaps);
    }

    /** The names of a kind in a namespace on which an action is allowed, as disjoint ranges in ascending order. */
    public List<NameRange> allowedNames(AccessAction action, AccessKind kind, String namespace) {
        return all
                ? List.of(NameRange.ALL)
                : NameRange.union(grants.stream()
                        .filter(grant -> grant.appliesTo(action, kind, namespace))
                        .map(HeldGrant::names)
                        .toList());
    }

    /** Fails unless some action is allowed on some name of a kind in a namespace. */
    public void requireSome(AccessKind kind, String namespace) {
        markChecked();
        RequiredPermission any = RequiredPermission.any(kind, namespace, NameRange.ALL);
        if (any.anyOf().stream().noneMatch(action -> allowsSome(action, kind, namespace))) {
            throw denied("a permission on some " + RequiredPermission.word(kind.name()) + " in namespace \"" + namespace
                    + "\"");
        }
    }

    /** Fails unless the principal has at least one grant. */
    public void requireAny() {
        markChecked();
        if (!all && grants.isEmpty()) {
            throw denied("any right");
        }
    }

    /**
     * Fails unless the principal may read or write some keys, services or locks in a namespace. These can be attached
     * to leases.
     */
    public void requireLeaseRead(String namespace) {
        markChecked();
        if (!allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_KEYS, namespace)
                && !allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_SERVICES, namespace)
                && !allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_LOCKS, namespace)) {
            requireLeaseWrite(namespace);
        }
    }

    /**
     * Fails unless the principal may write some keys, services or locks in a namespace. These can be attached to
     * leases.
     */
    public void requireLeaseWrite(String namespace) {
        markChecked();
        AccessAction write = AccessAction.ACCESS_ACTION_WRITE;
        if (!allowsSome(write, AccessKind.ACCESS_KIND_KEYS, namespace)
                && !allowsSome(write, AccessKind.ACCESS_KIND_SERVICES, namespace)
                && !allowsSome(write, AccessKind.ACCESS_KIND_LOCKS, namespace)) {
            throw denied("write of any keys, services or locks in namespace \"" + namespace + "\"");
        }
    }

    private StoreException denied(String missing) {
        String callerName = principal.isEmpty() ? "an anonymous caller" : PrintableText.of(principal);
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                callerName + " may not do this (expected: a role with " + missing + ")" + note,
                Map.of("principal", principal.isEmpty() ? AccessTable.ANONYMOUS : principal),
                null);
    }
}
