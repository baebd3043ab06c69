package dev.store.server.etcd.auth;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts between Store's grants and etcd's permissions, which cover only reading and writing the keys of one
 * namespace. The other grants of a role are not shown, and are kept when a permission changes.
 */
final class EtcdPermissions {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<NameRange> BY_KEY =
            Comparator.comparing(NameRange::from, ORDER).thenComparing(span -> end(span), ORDER);

    private static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;

    private EtcdPermissions() {}

    /** The key permissions of a role, in key order. */
    static List<Permission> of(List<Grant> grants) {
        Map<NameRange, Set<AccessAction>> actions = new TreeMap<>(BY_KEY);
        for (Grant grant : grants) {
            if (isAboutKeys(grant)) {
                actions.computeIfAbsent(names(grant), span -> EnumSet.noneOf(AccessAction.class))
                        .addAll(grant.getActionsList());
            }
        }
        List<Permission> permissions = new ArrayList<>();
        actions.forEach((span, allowed) -> {
            boolean read = allowed.contains(READ);
            boolean write = allowed.contains(WRITE);
            if (read || write) {
                permissions.add(Permission.newBuilder()
                        .setPermType(
                                !write
                                        ? Permission.Type.READ
                                        : read ? Permission.Type.READWRITE : Permission.Type.WRITE)
                        .setKey(span.from().isEmpty() ? ZERO : span.from())
                        .setRangeEnd(end(span))
                        .build());
            }
        });
        return permissions;
    }

    /** The grants with a permission added. It replaces an existing permission for the same keys. */
    static List<Grant> with(List<Grant> grants, Permission permission) {
        List<Grant> after = without(grants, permission.getKey(), permission.getRangeEnd());
        Grant.Builder grant = Grant.newBuilder().setKind(AccessKind.ACCESS_KIND_KEYS);
        if (permission.getPermType() != Permission.Type.WRITE) {
            grant.addActions(READ);
        }
        if (permission.getPermType() != Permission.Type.READ) {
            grant.addActions(WRITE);
        }
        after.add(grant.setNames(
                        KeySelection.of(start(permission.getKey(), permission.getRangeEnd()), permission.getRangeEnd()))
                .build());
        return after;
    }

    /** The grants without the permission for exactly these keys; unchanged if there is no such permission. */
    static List<Grant> without(List<Grant> grants, ByteString key, ByteString rangeEnd) {
        NameRange span = NameRange.of(KeySelection.of(start(key, rangeEnd), rangeEnd));
        List<Grant> after = new ArrayList<>(grants);
        after.removeIf(grant -> isAboutKeys(grant) && names(grant).equals(span));
        return after;
    }

    /** etcd's clients start a range at a zero byte to mean "from the first key". */
    private static ByteString start(ByteString key, ByteString rangeEnd) {
        return key.equals(ZERO) && !rangeEnd.isEmpty() ? ByteString.EMPTY : key;
    }

    private static ByteString end(NameRange span) {
        if (span.equals(NameRange.of(span.from()))) {
            return ByteString.EMPTY;
        }
        ByteString to = span.to();
        return to == null ? ZERO : to;
    }

    private static NameRange names(Grant grant) {
        return grant.hasNames() ? NameRange.of(grant.getNames()) : NameRange.ALL;
    }

    private static boolean isAboutKeys(Grant grant) {
        return grant.getKind() == AccessKind.ACCESS_KIND_KEYS
                && (grant.getNamespace().isEmpty()
                        || grant.getNamespace().equals("*")
                        || grant.getNamespace().equals(ScopedKey.DEFAULT_NAMESPACE));
    }
}
