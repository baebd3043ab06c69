package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessUserRecord;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates or updates a user.
 *
 * @param name the name of the user
 * @param create true if the user must not exist yet; false if it must exist
 * @param passwordHash a result of {@link Passwords#hash}; empty removes the password; null leaves it unchanged
 * @param addRoles the roles to assign
 * @param removeRoles the roles to unassign
 */
public record UserChange(
        String name, boolean create, @Nullable String passwordHash, List<String> addRoles, List<String> removeRoles)
        implements Consumer<AccountDraft> {

    public UserChange {
        AccountValidation.userName(name);
        addRoles = List.copyOf(addRoles);
        removeRoles = List.copyOf(removeRoles);
    }

    @Override
    public void accept(AccountDraft draft) {
        StoredAccount<AccessUserRecord> found = draft.user(name);
        if (create && found != null) {
            throw new StoreException(
                    ErrorCode.USER_EXISTS,
                    "user: " + PrintableText.of(name) + " already exists (expected: another name)");
        }
        if (!create && found == null) {
            throw AccountValidation.userNotFound(name);
        }
        if (create) {
            AccountValidation.requireAtMost("users", draft.users().size() + 1, Limits.USERS);
        }
        AccessUserRecord before = found == null ? AccessUserRecord.getDefaultInstance() : found.content();
        TreeSet<String> roles = new TreeSet<>(before.getRolesList());
        for (String role : addRoles) {
            AccountValidation.requireRole(draft, role);
            roles.add(role);
        }
        removeRoles.forEach(roles::remove);
        AccountValidation.requireAtMost("roles of a user", roles.size(), Limits.ROLES_PER_USER);
        AccessUserRecord.Builder after = before.toBuilder().clearRoles().addAllRoles(roles);
        if (passwordHash != null) {
            after.setPasswordHash(passwordHash);
            draft.revokeLogins(name);
        }
        if (found == null || !after.build().equals(before)) {
            draft.put(RecordKind.USER, name, after.build());
        }
        draft.includeInResult(RecordKind.USER, name);
    }

    /** Deletes a user with its logins. */
    public static Consumer<AccountDraft> deletion(String name) {
        return draft -> {
            if (draft.user(name) == null) {
                throw AccountValidation.userNotFound(name);
            }
            draft.delete(RecordKind.USER, name);
            draft.revokeLogins(name);
        };
    }
}
