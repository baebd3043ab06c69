package dev.store.raft.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Grant;
import dev.store.raft.Caller;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The RBAC state (mode, users, roles and tokens) at one log position. It is immutable: a change creates a new table.
 * Only the credentials are mutable and shared by all tables, because there may be a hundred thousand of them. The
 * credentials authenticate a caller, and the table then decides its permissions.
 */
public final class AccessTable {
    /** The user name of an unauthenticated caller. */
    public static final String ANONYMOUS = "anonymous";

    /** The prefix of principals that are service tokens. */
    public static final String TOKEN_PREFIX = "token:";

    /** The prefix of principals that are internal jobs of members. */
    public static final String SYSTEM_PREFIX = "system:";

    /** The prefix of principals that an identity provider authenticated: {@code idp:PROVIDER:SUBJECT}. They have no stored record. */
    public static final String PROVIDER_PREFIX = "idp:";

    private final @Nullable AccessMode mode;
    private final SortedMap<String, AccessUserRecord> users;
    private final SortedMap<String, AccessRoleRecord> roles;
    private final SortedMap<String, AccessTokenRecord> tokens;
    private final Credentials credentials;
    private final ConcurrentSkipListMap<String, PermissionSet> permissions = new ConcurrentSkipListMap<>();

    private AccessTable(
            @Nullable AccessMode mode,
            SortedMap<String, AccessUserRecord> users,
            SortedMap<String, AccessRoleRecord> roles,
            SortedMap<String, AccessTokenRecord> tokens,
            Credentials credentials) {
        this.mode = mode;
        this.users = Collections.unmodifiableSortedMap(users);
        this.roles = Collections.unmodifiableSortedMap(roles);
        this.tokens = Collections.unmodifiableSortedMap(tokens);
        this.credentials = credentials;
    }

    /** Returns a table with no users, roles or tokens, and with access control off. */
    public static AccessTable empty() {
        return new AccessTable(null, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new Credentials());
    }

    /** The enforcement mode of access control. */
    public AccessMode mode() {
        return mode == null ? AccessMode.ACCESS_MODE_OFF : mode;
    }

    /** Whether the mode has ever been changed from its default, off. */
    public boolean isModeSet() {
        return mode != null;
    }

    /** Users by name. */
    public SortedMap<String, AccessUserRecord> users() {
        return users;
    }

    /** Roles by name, without the {@linkplain BuiltInRoles built-in} ones. */
    public SortedMap<String, AccessRoleRecord> roles() {
        return roles;
    }

    /** Service tokens by name. */
    public SortedMap<String, AccessTokenRecord> tokens() {
        return tokens;
    }

    /** The credentials that callers authenticate with. They are mutable, and change as the log is applied. */
    public Credentials credentials() {
        return credentials;
    }

    /** Returns a copy with another mode. */
    public AccessTable with(AccessMode other) {
        return new AccessTable(other, users, roles, tokens, credentials);
    }

    /** Returns a copy with a user set, or removed if it is null. */
    public AccessTable withUser(String name, @Nullable AccessUserRecord user) {
        return new AccessTable(mode, with(users, name, user), roles, tokens, credentials);
    }

    /** Returns a copy with a role set, or removed if it is null. */
    public AccessTable withRole(String name, @Nullable AccessRoleRecord role) {
        return new AccessTable(mode, users, with(roles, name, role), tokens, credentials);
    }

    /** Returns a copy with a token set, or removed if it is null. */
    public AccessTable withToken(String name, @Nullable AccessTokenRecord token) {
        return new AccessTable(mode, users, roles, with(tokens, name, token), credentials);
    }

    /** The permissions that a principal has through its roles, whether they are enforced or not. */
    public PermissionSet permissions(String principal) {
        if (principal.startsWith(SYSTEM_PREFIX)) {
            return PermissionSet.ALL;
        }
        if (principal.startsWith(PROVIDER_PREFIX)) {
            return new PermissionSet(principal, List.of());
        }
        PermissionSet known = permissions.get(principal);
        if (known == null) {
            known = new PermissionSet(principal, grants(rolesOf(principal)));
            // Only authenticated principals are looked up, so this cache is no larger than the table.
            permissions.put(principal, known);
        }
        return known;
    }

    /**
     * The permissions of a principal, whether they are enforced or not.
     *
     * @param mappedRoles the roles from an identity provider's rules; ignored for every other principal
     */
    public PermissionSet permissions(String principal, List<String> mappedRoles) {
        return principal.startsWith(PROVIDER_PREFIX)
                ? new PermissionSet(principal, grants(mappedRoles))
                : permissions(principal);
    }

    /** The permissions of a caller, whether they are enforced or not. */
    public PermissionSet permissions(Caller caller) {
        AuthClaims claims = caller.claims();
        PermissionSet held = permissions(caller.principal(), claims.roles());
        return claims.note().isEmpty() ? held : held.withNote(claims.note());
    }

    /** The effective permissions of a caller: all permissions unless access control is enforced. */
    public PermissionSet effectivePermissions(Caller caller) {
        return mode == AccessMode.ACCESS_MODE_ENFORCE ? permissions(caller) : PermissionSet.ALL;
    }

    /** The names of a caller's roles, sorted. */
    public List<String> rolesOf(Caller caller) {
        return caller.principal().startsWith(PROVIDER_PREFIX) ? caller.claims().roles() : rolesOf(caller.principal());
    }

    /** The effective permissions of a principal: all permissions unless access control is enforced. */
    public PermissionSet effectivePermissions(String principal) {
        return mode == AccessMode.ACCESS_MODE_ENFORCE ? permissions(principal) : PermissionSet.ALL;
    }

    /** The names of a principal's roles, sorted. */
    public List<String> rolesOf(String principal) {
        if (principal.startsWith(TOKEN_PREFIX)) {
            AccessTokenRecord token = tokens.get(principal.substring(TOKEN_PREFIX.length()));
            return token == null ? List.of() : token.getRolesList();
        }
        AccessUserRecord user = users.get(principal.isEmpty() ? ANONYMOUS : principal);
        return user == null ? List.of() : user.getRolesList();
    }

    /** The grants of a role; null if there is no such role. */
    public @Nullable List<Grant> grantsOf(String role) {
        List<Grant> builtIn = BuiltInRoles.all().get(role);
        if (builtIn != null) {
            return builtIn;
        }
        AccessRoleRecord record = roles.get(role);
        return record == null ? null : record.getGrantsList();
    }

    /** Whether any user, or a token that never expires, may change permissions. {@link LastAdministrator} has the stricter rule. */
    public boolean hasAdministrator() {
        RequiredPermission change =
                RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE);
        return users.keySet().stream()
                        .anyMatch(user ->
                                !user.equals(ANONYMOUS) && permissions(user).allows(change))
                || tokens.entrySet().stream()
                        .anyMatch(token -> token.getValue().getExpiresAtMs() == 0
                                && permissions(TOKEN_PREFIX + token.getKey()).allows(change));
    }

    private List<HeldGrant> grants(List<String> roleNames) {
        List<HeldGrant> held = new ArrayList<>();
        for (String role : roleNames) {
            List<Grant> grants = grantsOf(role);
            if (grants != null) {
                grants.forEach(grant -> held.add(new HeldGrant(role, grant)));
            }
        }
        return held;
    }

    private static <T> SortedMap<String, T> with(SortedMap<String, T> all, String name, @Nullable T changed) {
        SortedMap<String, T> other = new TreeMap<>(all);
        if (changed == null) {
            other.remove(name);
        } else {
            other.put(name, changed);
        }
        return other;
    }
}
