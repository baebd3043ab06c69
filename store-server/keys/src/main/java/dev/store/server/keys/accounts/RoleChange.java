package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.Grant;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessRoleRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Creates or updates a role.
 *
 * @param name the name of the role
 * @param create true if the role must not exist yet; false if it must exist
 * @param grants computes the new grants from the current ones
 */
public record RoleChange(String name, boolean create, UnaryOperator<List<Grant>> grants)
        implements Consumer<AccountDraft> {

    public RoleChange {
        requireOwnName(name);
    }

    static void requireOwnName(String name) {
        AccountValidation.name("role", name);
        if (BuiltInRoles.all().containsKey(name)) {
            throw builtIn(name);
        }
    }

    /** A change that adds and removes grants. A grant to remove must allow exactly what an existing grant allows. */
    public static RoleChange of(String name, boolean create, List<Grant> add, List<Grant> remove) {
        return new RoleChange(name, create, before -> {
            List<Grant> after = new ArrayList<>(before);
            for (Grant grant : remove) {
                if (!after.removeIf(held -> CanonicalGrants.of(held).equals(CanonicalGrants.of(grant)))) {
                    throw AccountValidation.invalid(
                            "remove_grants",
                            "a grant that the role does not have",
                            "grants exactly as they were added");
                }
            }
            for (Grant grant : add) {
                if (!after.contains(grant)) {
                    after.add(grant);
                }
            }
            return after;
        });
    }

    @Override
    public void accept(AccountDraft draft) {
        StoredAccount<AccessRoleRecord> found = draft.role(name);
        if (create && found != null) {
            throw AccountValidation.roleExists(name);
        }
        if (!create && found == null) {
            throw AccountValidation.roleNotFound(name);
        }
        if (create) {
            AccountValidation.requireAtMost("roles", draft.roles().size() + 1, Limits.ROLES);
        }
        AccessRoleRecord before = found == null ? AccessRoleRecord.getDefaultInstance() : found.content();
        AccessRoleRecord after = record(grants.apply(before.getGrantsList()));
        if (found == null || !after.equals(before)) {
            draft.put(RecordKind.ROLE, name, after);
        }
        draft.includeInResult(RecordKind.ROLE, name);
    }

    /** Validates the grants of a role. */
    static AccessRoleRecord record(List<Grant> grants) {
        AccessRoleRecord record =
                AccessRoleRecord.newBuilder().addAllGrants(grants).build();
        grants.forEach(AccountValidation::grant);
        AccountValidation.requireAtMost("grants of a role", grants.size(), Limits.GRANTS_PER_ROLE);
        AccountValidation.requireAtMost("bytes of a role", record.getSerializedSize(), Limits.ROLE_BYTES);
        return record;
    }

    static StoreException builtIn(String name) {
        return new StoreException(
                ErrorCode.ROLE_EXISTS,
                "role: " + PrintableText.of(name) + " is built in and cannot be changed (expected: another name)");
    }
}
