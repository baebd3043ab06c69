package dev.store.server.keys.access;

import dev.store.api.v1.AccessRole;
import dev.store.api.v1.AccessToken;
import dev.store.api.v1.AccessUser;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.keys.accounts.StoredAccount;
import java.util.List;

/** Converts stored users, roles and tokens to their API messages, without the hashes. */
final class AccountProtos {
    private AccountProtos() {}

    static AccessUser user(StoredAccount<AccessUserRecord> user) {
        return AccessUser.newBuilder()
                .setName(user.name())
                .addAllRoles(user.content().getRolesList())
                .setHasPassword(!user.content().getPasswordHash().isEmpty())
                .setCreatedAtMs(user.createdAtMs())
                .setModifiedAtMs(user.modifiedAtMs())
                .build();
    }

    static AccessRole role(StoredAccount<AccessRoleRecord> role) {
        return AccessRole.newBuilder()
                .setName(role.name())
                .addAllGrants(role.content().getGrantsList())
                .build();
    }

    static List<AccessRole> builtInRoles() {
        return BuiltInRoles.all().entrySet().stream()
                .map(role -> AccessRole.newBuilder()
                        .setName(role.getKey())
                        .addAllGrants(role.getValue())
                        .setBuiltIn(true)
                        .build())
                .toList();
    }

    static AccessToken token(StoredAccount<AccessTokenRecord> token) {
        return AccessToken.newBuilder()
                .setName(token.name())
                .addAllRoles(token.content().getRolesList())
                .setExpiresAtMs(token.content().getExpiresAtMs())
                .setCreatedAtMs(token.createdAtMs())
                .setCreatedBy(token.content().getCreatedBy())
                .build();
    }
}
