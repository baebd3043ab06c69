package dev.store.server.etcd.auth;

import dev.store.raft.access.BuiltInRoles;
import java.util.List;

/** Maps etcd's role {@code root} to Store's role {@code administrator}, and back. */
final class RoleNames {
    /** The name of the user that must exist before etcd enables authentication, and of its role. */
    static final String ROOT = "root";

    private RoleNames() {}

    static String toStore(String role) {
        return role.equals(ROOT) ? BuiltInRoles.ADMINISTRATOR : role;
    }

    /**
     * The sorted role names as etcd shows them. A Store role that happens to be named {@code root} is not etcd's root
     * role, and is omitted.
     */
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
