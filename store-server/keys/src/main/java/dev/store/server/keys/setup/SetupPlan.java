package dev.store.server.keys.setup;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.LastAdministrator;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The changes that an application makes.
 *
 * @param allow the harms that its request allows
 */
record SetupPlan(SortedMap<ItemId, SetupChange> changes, List<String> allow) {
    /** Validates the changes of a request. */
    static SetupPlan of(SetupParts parts, List<SetupChange> requested, List<String> allow) {
        long bytes =
                requested.stream().mapToLong(SetupChange::getSerializedSize).sum();
        if (requested.size() > Limits.SETUP_CHANGES || bytes > Limits.SETUP_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "plan: " + requested.size() + " changes with " + bytes + " bytes (expected: at most "
                            + Limits.SETUP_CHANGES + " with " + Limits.SETUP_BYTES + "; apply the setup in parts)");
        }
        SortedMap<ItemId, SetupChange> changes = new TreeMap<>();
        for (SetupChange change : requested) {
            ItemId id = ItemId.of(change);
            SetupChange valid = change.hasAfter()
                    ? change.toBuilder()
                            .setAfter(parts.canonical(change.getAfter()))
                            .build()
                    : change;
            if (changes.put(id, valid) != null) {
                throw listedTwice(id);
            }
        }
        return new SetupPlan(changes, allow);
    }

    static StoreException listedTwice(ItemId id) {
        return Requests.invalid(id + ": listed twice (expected: once)");
    }

    /** The namespace of each transaction. Roles and users come last, because their change can end the caller's own permissions. */
    List<String> steps() {
        return changes.keySet().stream()
                .map(ItemId::storedIn)
                .distinct()
                .sorted(Comparator.<String, Boolean>comparing(ScopedKey.DEFAULT_NAMESPACE::equals)
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Fails if any transaction would, and otherwise returns the warnings. It may block. */
    List<String> check(StoredSetup stored, Caller caller, AccessTable access) {
        List<String> warnings = steps().stream()
                .flatMap(namespace -> new SetupDraft(stored, this, caller.in(namespace)).warnings().stream())
                .distinct()
                .toList();
        requireAdministrator(caller, access);
        return warnings;
    }

    /** The state machine refuses such a transaction too, but only after the earlier ones. */
    private void requireAdministrator(Caller caller, AccessTable before) {
        AccessTable after = before;
        for (Map.Entry<ItemId, SetupChange> entry : changes.entrySet()) {
            String name = entry.getKey().name();
            SetupItem item = entry.getValue().getAfter();
            if (entry.getKey().kind() == SetupKind.SETUP_KIND_ROLE) {
                after = after.withRole(
                        name,
                        item.hasRole()
                                ? AccessRoleRecord.newBuilder()
                                        .addAllGrants(item.getRole().getGrantsList())
                                        .build()
                                : null);
            } else if (entry.getKey().kind() == SetupKind.SETUP_KIND_USER) {
                AccessUserRecord user = before.users().getOrDefault(name, AccessUserRecord.getDefaultInstance());
                after = after.withUser(
                        name,
                        item.hasUser()
                                ? user.toBuilder()
                                        .clearRoles()
                                        .addAllRoles(item.getUser().getRolesList())
                                        .build()
                                : null);
            }
        }
        if (LastAdministrator.isLostBy(caller.command().build(), before, after)) {
            throw new StoreException(
                    ErrorCode.LAST_ADMINISTRATOR,
                    "the plan would leave no administrator who can authenticate (expected: a user"
                            + " that has a password already, or a token that does not expire, with the role \"administrator\")");
        }
    }
}
