package dev.store.raft.access;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The RBAC roles that every cluster has. The state machine authorizes commands with them, so their permissions may
 * change only with a new feature level (a version of the state machine's behavior).
 */
public final class BuiltInRoles {
    /** May read keys, services, configuration and locks in all namespaces. */
    public static final String READER = "reader";

    /** May read and write keys, services, configuration and locks in all namespaces. */
    public static final String WRITER = "writer";

    /** May administer the cluster, and may read and manage data (such as its retention), but not write it. */
    public static final String OPERATOR = "operator";

    /** May do everything. */
    public static final String ADMINISTRATOR = "administrator";

    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final AccessAction MANAGE = AccessAction.ACCESS_ACTION_MANAGE;
    static final List<AccessKind> DATA = List.of(
            AccessKind.ACCESS_KIND_KEYS,
            AccessKind.ACCESS_KIND_SERVICES,
            AccessKind.ACCESS_KIND_CONFIGURATION,
            AccessKind.ACCESS_KIND_LOCKS);

    private static final SortedMap<String, List<Grant>> ROLES = roles();

    private BuiltInRoles() {}

    /** The grants of each built-in role, by role name. */
    public static SortedMap<String, List<Grant>> all() {
        return ROLES;
    }

    private static SortedMap<String, List<Grant>> roles() {
        SortedMap<String, List<Grant>> roles = new TreeMap<>();
        roles.put(READER, data(READ));
        roles.put(WRITER, data(READ, WRITE));
        List<Grant> operator = new ArrayList<>(data(READ, MANAGE));
        operator.add(grant(AccessKind.ACCESS_KIND_CLUSTER, READ, WRITE, MANAGE));
        roles.put(OPERATOR, List.copyOf(operator));
        List<Grant> administrator = new ArrayList<>(data(READ, WRITE, MANAGE));
        administrator.add(grant(AccessKind.ACCESS_KIND_CLUSTER, READ, WRITE, MANAGE));
        administrator.add(grant(AccessKind.ACCESS_KIND_ACCESS, READ, WRITE, MANAGE));
        // Apply never checks these actions, so this grant needs no feature level.
        administrator.add(grant(
                AccessKind.ACCESS_KIND_CONFIGURATION,
                AccessAction.ACCESS_ACTION_REVEAL,
                AccessAction.ACCESS_ACTION_APPROVE,
                AccessAction.ACCESS_ACTION_OVERRIDE));
        roles.put(ADMINISTRATOR, List.copyOf(administrator));
        return Collections.unmodifiableSortedMap(roles);
    }

    private static List<Grant> data(AccessAction... actions) {
        return DATA.stream().map(kind -> grant(kind, actions)).toList();
    }

    private static Grant grant(AccessKind kind, AccessAction... actions) {
        return Grant.newBuilder()
                .setNamespace("*")
                .setKind(kind)
                .addAllActions(List.of(actions))
                .build();
    }
}
