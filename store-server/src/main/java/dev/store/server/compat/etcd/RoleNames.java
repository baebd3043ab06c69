package dev.store.server.compat.etcd;

import dev.store.raft.access.BuiltInRoles;
import java.util.List;

/** Names of roles: etcd's root may do everything, as an administrator may here. */
final class RoleNames {
    /** The user without whom etcd enforces no rights, and its role. */
    static final String ROOT = "root";

    private RoleNames() {}

    static String toStore(String role) {
        return role.equals(ROOT) ? BuiltInRoles.ADMINISTRATOR : role;
    }

    /** Some roles in order; one of our own that is called as etcd's root is no such role, and left out. */
    static List<String> toEtcd(Iterable<String> roles) {
        List<String> names = new java.util.ArrayList<>();
        for (String role : roles) {
            if (role.equals(BuiltInRoles.ADMINISTRATOR)) {
                names.add(ROOT);
            } else if (!role.equals(ROOT)) {
                names.add(role);
            }
        }
        return names.stream().sorted().toList();
    }
}
