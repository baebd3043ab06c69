package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SetupRole;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.server.keys.setup.ItemId;
import dev.store.server.keys.setup.SetupDraft;
import dev.store.server.keys.setup.SetupPart;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The roles of the setup. */
public final class RoleSetup implements SetupPart {
    @Override
    public SetupKind kind() {
        return SetupKind.SETUP_KIND_ROLE;
    }

    @Override
    public RecordKind recordKind() {
        return RecordKind.ROLE;
    }

    @Override
    public SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        return item(RecordKey.parts(key, 1).getFirst(), AccessRoleRecord.parseFrom(value));
    }

    private static SetupItem item(String name, AccessRoleRecord role) {
        return SetupItem.newBuilder()
                .setName(name)
                .setRole(SetupRole.newBuilder().addAllGrants(CanonicalGrants.of(role.getGrantsList())))
                .build();
    }

    @Override
    public SetupItem canonical(SetupItem wanted) {
        RoleChange.requireOwnName(wanted.getName());
        return item(wanted.getName(), RoleChange.record(wanted.getRole().getGrantsList()));
    }

    @Override
    public void write(SetupDraft draft, List<SetupChange> changes) {
        Set<String> deleted = new HashSet<>();
        for (SetupChange change : changes) {
            ItemId id = ItemId.of(change);
            if (change.hasAfter()) {
                draft.command()
                        .put(
                                key(id),
                                id.naming(() -> RoleChange.record(
                                        change.getAfter().getRole().getGrantsList())));
            } else {
                draft.command().delete(key(id));
                deleted.add(id.name());
            }
        }
        AccountValidation.requireAtMost("roles", draft.allAfter(kind()).size(), Limits.ROLES);
        if (!deleted.isEmpty()) {
            draft.allAfter(SetupKind.SETUP_KIND_USER)
                    .forEach(user -> requireNone(
                            deleted, "user " + user.getName(), user.getUser().getRolesList()));
            new AccountView(draft.view())
                    .tokens()
                    .forEach(token -> requireNone(
                            deleted, "token " + token.name(), token.content().getRolesList()));
            draft.command()
                    .whenNonePutAfter(
                            RecordKey.of(RecordKind.TOKEN), draft.view().revision());
        }
    }

    /** The plan would not show that the holder loses the role. */
    private static void requireNone(Set<String> deleted, String holder, List<String> roles) {
        for (String role : roles) {
            if (deleted.contains(role)) {
                throw new StoreException(
                        ErrorCode.UNSAFE_CHANGE,
                        "role " + role + " would be deleted, but " + holder
                                + " has it (expected: a setup with this role; or take it from its holders with \"store role remove "
                                + role + "\")");
            }
        }
    }
}
