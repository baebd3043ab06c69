package dev.store.raft.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import java.util.ArrayList;
import java.util.List;

/**
 * The principal that owns a lease or a client id, with its roles. A lease belongs to the principal that granted it. A
 * client id, which is part of the idempotency key of a write, belongs to the principal that uses it.
 *
 * <p>The roles are stored so that other principals with the same roles (the owner's team) can act for the owner. The
 * roles outlive the principal, for example when a token is replaced by one with another name.
 *
 * @param principal empty for an anonymous caller
 * @param roles the names of the roles that the principal had at that time, sorted
 */
public record Owner(String principal, List<String> roles) {
    private static final List<AccessKind> LEASED =
            List.of(AccessKind.ACCESS_KIND_KEYS, AccessKind.ACCESS_KIND_SERVICES, AccessKind.ACCESS_KIND_LOCKS);

    public Owner {
        roles = List.copyOf(roles);
    }

    /** Creates the owner for a principal, with the roles that its permissions come from. */
    public static Owner of(String principal, PermissionSet permissions) {
        return new Owner(
                principal,
                permissions.grants().stream()
                        .map(HeldGrant::role)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /**
     * The owner's grants that allow writing keys, services or locks in a namespace. They come from the stored roles, or from the
     * principal's current roles if the stored ones have no such grant.
     */
    public List<HeldGrant> writeGrants(AccessTable table, String namespace) {
        List<HeldGrant> stored = new ArrayList<>();
        for (String role : roles) {
            List<Grant> grants = table.grantsOf(role);
            if (grants != null) {
                grants.forEach(grant -> stored.add(new HeldGrant(role, grant)));
            }
        }
        List<HeldGrant> found = writing(stored, namespace);
        return found.isEmpty() ? writing(table.permissions(principal).grants(), namespace) : found;
    }

    /** The write permissions that a caller has through roles that the owner has too. */
    public PermissionSet sharedWith(PermissionSet caller, AccessTable table, String namespace) {
        return new PermissionSet(
                principal,
                writeGrants(table, namespace).stream()
                        .filter(grant -> hasRole(caller, grant.role()))
                        .toList());
    }

    /** Whether a caller has the role of a grant, or may write every name of the grant's kind in the namespace. */
    public static boolean includes(PermissionSet caller, HeldGrant grant, String namespace) {
        return hasRole(caller, grant.role())
                || caller.allows(RequiredPermission.write(grant.grant().getKind(), namespace, NameRange.ALL));
    }

    /**
     * Whether another principal is this one under a new name, as after a token rotation. Both must have the same roles. Unrelated
     * people share the built-in roles, so those count only once this principal has been deleted.
     */
    public boolean isSucceededBy(Owner other, AccessTable table) {
        if (roles.isEmpty() || !roles.equals(other.roles)) {
            return false;
        }
        return !BuiltInRoles.all().keySet().containsAll(roles)
                || (!principal.startsWith(AccessTable.PROVIDER_PREFIX)
                        && table.rolesOf(principal).isEmpty());
    }

    private static boolean hasRole(PermissionSet caller, String role) {
        return caller.grants().stream().anyMatch(grant -> grant.role().equals(role));
    }

    private static List<HeldGrant> writing(List<HeldGrant> grants, String namespace) {
        return grants.stream()
                .filter(grant -> LEASED.stream()
                        .anyMatch(kind -> grant.appliesTo(AccessAction.ACCESS_ACTION_WRITE, kind, namespace)))
                .toList();
    }
}
