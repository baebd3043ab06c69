package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.Limits;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SetupUser;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.keys.setup.ItemId;
import dev.store.server.keys.setup.SetupDraft;
import dev.store.server.keys.setup.SetupPart;
import java.util.List;

/** The users of the setup, with their roles. Their passwords stay in the cluster. */
public final class UserSetup implements SetupPart {
    @Override
    public SetupKind kind() {
        return SetupKind.SETUP_KIND_USER;
    }

    @Override
    public RecordKind recordKind() {
        return RecordKind.USER;
    }

    @Override
    public SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        return item(
                RecordKey.parts(key, 1).getFirst(),
                AccessUserRecord.parseFrom(value).getRolesList());
    }

    private static SetupItem item(String name, List<String> roles) {
        return SetupItem.newBuilder()
                .setName(name)
                .setUser(SetupUser.newBuilder().addAllRoles(AccountValidation.ordered(roles)))
                .build();
    }

    @Override
    public SetupItem canonical(SetupItem wanted) {
        AccountValidation.userName(wanted.getName());
        wanted.getUser().getRolesList().forEach(role -> AccountValidation.name("role", role));
        SetupItem item = item(wanted.getName(), wanted.getUser().getRolesList());
        AccountValidation.requireAtMost("roles of a user", item.getUser().getRolesCount(), Limits.ROLES_PER_USER);
        return item;
    }

    @Override
    public void write(SetupDraft draft, List<SetupChange> changes) {
        for (SetupChange change : changes) {
            ItemId id = ItemId.of(change);
            if (change.hasAfter()) {
                draft.command()
                        .put(
                                key(id),
                                id.naming(() -> record(
                                        draft, id, change.getAfter().getUser().getRolesList())));
            } else {
                draft.command().delete(key(id)).deleteAll(RecordKey.of(RecordKind.LOGIN, id.name()));
            }
        }
        AccountValidation.requireAtMost("users", draft.allAfter(kind()).size(), Limits.USERS);
    }

    private static AccessUserRecord record(SetupDraft draft, ItemId user, List<String> roles) {
        for (String role : roles) {
            if (!BuiltInRoles.all().containsKey(role)
                    && draft.after(new ItemId(SetupKind.SETUP_KIND_ROLE, "", role))
                            .isEmpty()) {
                throw AccountValidation.roleNotFound(role);
            }
        }
        return draft.record(user, AccessUserRecord.parser()).toBuilder()
                .clearRoles()
                .addAllRoles(roles)
                .build();
    }
}
