package dev.store.raft.keyspace.authz;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeySelector;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.RecordKind;
import org.jspecify.annotations.Nullable;

/**
 * Maps internal records to the resource whose permissions control them.
 *
 * @param kind the type of the resource
 * @param names the names of the resource
 * @param isSettings whether the records hold management settings, such as a policy or a schema, rather than the resource's
 *     data
 */
record RecordResource(AccessKind kind, NameRange names, boolean isSettings) {
    /** The resource of the selected records; null if they need no permission. */
    static @Nullable RecordResource of(KeySelector keys) {
        return switch (keys.getKindCase()) {
            case KEY -> of(keys.getKey());
            case PREFIX -> of(keys.getPrefix());
            case SPAN ->
                of(commonPrefix(keys.getSpan().getStart(), keys.getSpan().getEnd()));
            case KIND_NOT_SET -> of(ByteString.EMPTY);
        };
    }

    /** The resource of the records whose keys have a prefix. */
    static @Nullable RecordResource of(ByteString prefix) {
        RecordKind kind =
                prefix.isEmpty() ? null : RecordKind.of(prefix.byteAt(0)).orElse(null);
        if (kind == null) {
            // Records of an unknown kind require the highest permission.
            return new RecordResource(AccessKind.ACCESS_KIND_ACCESS, NameRange.ALL, true);
        }
        return switch (kind) {
            case INSTANCE, HEARTBEAT, CHECK, OVERRIDE -> named(AccessKind.ACCESS_KIND_SERVICES, prefix, false);
            case SERVICE -> named(AccessKind.ACCESS_KIND_SERVICES, prefix, true);
            case CONFIG, CONFIG_DELETED, CONFIG_VERSION, CONFIG_GRAY -> grouped(prefix, false);
            case CONFIG_SCHEMA, CONFIG_POLICY, APPROVAL_RULE -> grouped(prefix, true);
            case LOCK_WAITER, LOCK_OWNER, BARRIER_PARTY, BARRIER -> named(AccessKind.ACCESS_KIND_LOCKS, prefix, false);
            case ZNODE, ZNODE_CHILDREN -> named(AccessKind.ACCESS_KIND_KEYS, prefix, false);
            case ZNODE_SESSION, ZNODE_MULTI -> new RecordResource(AccessKind.ACCESS_KIND_KEYS, NameRange.ALL, false);
            case ORIGIN, VERSION_FLOORS, CONFIG_USE -> null;
            // A release changes no entry by itself. The records of its versions are checked like any others.
            case CONFIG_RELEASE, CONFIG_RELEASE_STEP -> null;
            case KEYRING, REGION_LINK, REGION_IMPORT, REGION_SYNC, REGION_HOME, EVACUATION ->
                new RecordResource(AccessKind.ACCESS_KIND_CLUSTER, NameRange.ALL, true);
            // A request changes no entry. The records that its approval writes are checked like any others.
            case CHANGE_REQUEST, CHANGE_CONTENT -> null;
            case USER, ROLE, TOKEN, LOGIN, ACCESS_MODE, QUOTA, EVENT ->
                new RecordResource(AccessKind.ACCESS_KIND_ACCESS, NameRange.ALL, false);
        };
    }

    private static RecordResource named(AccessKind kind, ByteString prefix, boolean isSettings) {
        int end = end(prefix, 1);
        return new RecordResource(
                kind,
                end < 0 ? NameRange.prefix(prefix.substring(1)) : NameRange.of(prefix.substring(1, end)),
                isSettings);
    }

    /**
     * Configuration entries are named GROUP/NAME. A record for a whole group covers all names with the prefix GROUP/.
     */
    private static RecordResource grouped(ByteString prefix, boolean isSettings) {
        int group = end(prefix, 1);
        if (group < 0) {
            return new RecordResource(
                    AccessKind.ACCESS_KIND_CONFIGURATION, NameRange.prefix(prefix.substring(1)), isSettings);
        }
        int name = end(prefix, group + 1);
        ByteString entries = prefix.substring(1, group).concat(ByteString.copyFromUtf8("/"));
        boolean one = name > group + 1;
        return new RecordResource(
                AccessKind.ACCESS_KIND_CONFIGURATION,
                one
                        ? NameRange.of(entries.concat(prefix.substring(group + 1, name)))
                        : NameRange.prefix(name < 0 ? entries.concat(prefix.substring(group + 1)) : entries),
                isSettings);
    }

    /** The end of the key part that begins at {@code start}; negative if the part is incomplete. */
    private static int end(ByteString key, int start) {
        for (int i = start; i < key.size(); i++) {
            if (key.byteAt(i) == 0) {
                return i;
            }
        }
        return -1;
    }

    private static ByteString commonPrefix(ByteString start, ByteString end) {
        int same = 0;
        while (same < start.size() && same < end.size() && start.byteAt(same) == end.byteAt(same)) {
            same++;
        }
        return start.substring(0, same);
    }
}
