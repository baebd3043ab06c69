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
 * <p>Apply stores the texts of denials in the replicated state, so they must not change.
 */
public final class Rights {
    /** All permissions. Internal jobs have them, and so does every caller while access control is not enforced. */
    public static final Rights ALL = new Rights("", List.of(), true);

    private final String principal;
    private final List<HeldGrant> grants;
    private final boolean all;

    /** Whether this is a copy made by {@link #forOneRequest}. Other instances are shared between threads and never change. */
    private boolean tracksChecks;

    private boolean checked;

    private String note = "";

    private Rights(String principal, List<HeldGrant> grants, boolean all) {
        this.principal = principal;
        this.grants = grants;
        this.all = all;
    }

    Rights(String principal, List<HeldGrant> grants) {
        this(principal, List.copyOf(grants), false);
    }

    /** The same permissions, with a remark that is appended to the text of each denial. */
    Rights withNote(String text) {
        Rights noted = new Rights(principal, grants);
        noted.note = "; " + text;
        return noted;
    }

    /** All grants, in the order of the roles. */
    public List<HeldGrant> grants() {
        return grants;
    }

    /** Returns a copy for one thread and one request, which records whether any permission was checked. */
    public Rights forOneRequest() {
        Rights copy = new Rights(principal, grants, all);
        copy.note = note;
        copy.tracksChecks = true;
        return copy;
    }

    /**
     * Declares that the request deliberately needs no permission, such as a login or a query for the caller's own
     * identity.
     */
    public void demandNothing() {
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
    public boolean allows(Demand demand) {
        if (all) {
            return true;
        }
        // The usual case, without allocation: one grant covers all the names.
        for (HeldGrant grant : grants) {
            if (grant.isAbout(demand.anyOf().get(0), demand.kind(), demand.namespace())
                    && grant.names().contains(demand.names())) {
                return true;
            }
        }
        return !deciding(demand).isEmpty();
    }

    /** Fails with {@code PERMISSION_DENIED} unless the required permission is granted. */
    public void demand(Demand demand) {
        markChecked();
        if (!allows(demand)) {
            throw denied(demand.text());
        }
    }

    /** The grants that together give the required permission; empty if it is not granted. */
    public List<HeldGrant> deciding(Demand demand) {
        for (AccessAction action : demand.anyOf()) {
            List<HeldGrant> about = grants.stream()
                    .filter(grant -> grant.isAbout(action, demand.kind(), demand.namespace()))
                    .toList();
            for (HeldGrant grant : about) {
                if (grant.names().contains(demand.names())) {
                    return List.of(grant);
                }
            }
            if (about.size() > 1
                    && demand.names()
                            .isCoveredBy(about.stream().map(HeldGrant::names).toList())) {
                return about.stream()
                        .filter(grant -> grant.names().overlaps(demand.names()))
                        .toList();
            }
        }
        return List.of();
    }

    /** Whether an action is allowed on at least one name of a kind in a namespace. */
    public boolean allowsSome(AccessAction action, AccessKind kind, String namespace) {
        return all || grants.stream().anyMatch(grant -> grant.isAbout(action, kind, namespace));
    }

    /** Fails unless some action is allowed on some name of a kind in a namespace. */
    public void demandSome(AccessKind kind, String namespace) {
        markChecked();
        Demand any = Demand.any(kind, namespace, NameSpan.ALL);
        if (any.anyOf().stream().noneMatch(action -> allowsSome(action, kind, namespace))) {
            throw denied("a permission on some " + Demand.word(kind.name()) + " in namespace \"" + namespace + "\"");
        }
    }

    /** Fails unless the principal has at least one grant. */
    public void demandAny() {
        markChecked();
        if (!all && grants.isEmpty()) {
            throw denied("any right");
        }
    }

    /**
     * Fails unless the principal may read or write some keys, services or locks in a namespace. These can be attached
     * to leases.
     */
    public void demandLeasesShown(String namespace) {
        markChecked();
        if (!allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_KEYS, namespace)
                && !allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_SERVICES, namespace)
                && !allowsSome(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_LOCKS, namespace)) {
            demandLeases(namespace);
        }
    }

    /**
     * Fails unless the principal may write some keys, services or locks in a namespace. These can be attached to
     * leases.
     */
    public void demandLeases(String namespace) {
        markChecked();
        AccessAction write = AccessAction.ACCESS_ACTION_WRITE;
        if (!allowsSome(write, AccessKind.ACCESS_KIND_KEYS, namespace)
                && !allowsSome(write, AccessKind.ACCESS_KIND_SERVICES, namespace)
                && !allowsSome(write, AccessKind.ACCESS_KIND_LOCKS, namespace)) {
            throw denied("write of any keys, services or locks in namespace \"" + namespace + "\"");
        }
    }

    private StoreException denied(String missing) {
        String who = principal.isEmpty() ? "an anonymous caller" : PrintableText.of(principal);
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                who + " may not do this (expected: a role with " + missing + ")" + note,
                Map.of("principal", principal.isEmpty() ? AccessTable.ANONYMOUS : principal),
                null);
    }
}
