package dev.store.server.keys.accounts;

import dev.store.raft.Caller;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes a role after unassigning it from all users and tokens, so that a later role with the same name starts
 * unassigned.
 */
public final class RoleDeletion {
    /** Keeps one transaction far below the size limit of a log entry. */
    private static final int BATCH_SIZE = 200;

    private final Accounts accounts;
    private final Caller caller;
    private final String role;

    public RoleDeletion(Accounts accounts, Caller caller, String role) {
        this.accounts = accounts;
        this.caller = caller;
        this.role = role;
    }

    /** Runs the deletion, in several transactions if necessary. */
    public CompletableFuture<AccountChangeResult> run() {
        if (BuiltInRoles.all().containsKey(role)) {
            throw RoleChange.builtIn(role);
        }
        return accounts.change(caller, this::step)
                .thenCompose(changed -> changed.account() == null ? CompletableFuture.completedFuture(changed) : run());
    }

    /** Plans one transaction. Its result includes the role if the role still exists afterwards. */
    private void step(AccountDraft draft) {
        if (draft.role(role) == null) {
            throw AccountValidation.roleNotFound(role);
        }
        List<Runnable> unassignments = new ArrayList<>();
        for (StoredAccount<AccessUserRecord> user : draft.users()) {
            if (user.content().getRolesList().contains(role)) {
                unassignments.add(() -> unassignFromUser(draft, user.name()));
            }
        }
        for (StoredAccount<AccessTokenRecord> token : draft.tokens()) {
            if (token.content().getRolesList().contains(role)) {
                unassignments.add(() -> unassignFromToken(draft, token.name()));
            }
        }
        unassignments.stream().limit(BATCH_SIZE).forEach(Runnable::run);
        if (unassignments.size() > BATCH_SIZE) {
            draft.includeInResult(RecordKind.ROLE, role);
            return;
        }
        draft.requireNoNew(RecordKind.USER);
        draft.requireNoNew(RecordKind.TOKEN);
        draft.delete(RecordKind.ROLE, role);
    }

    private void unassignFromUser(AccountDraft draft, String name) {
        StoredAccount<AccessUserRecord> user = draft.user(name);
        if (user != null) {
            draft.put(
                    RecordKind.USER,
                    name,
                    user.content().toBuilder()
                            .clearRoles()
                            .addAllRoles(without(user.content().getRolesList()))
                            .build());
        }
    }

    private void unassignFromToken(AccountDraft draft, String name) {
        StoredAccount<AccessTokenRecord> token = draft.token(name);
        if (token != null) {
            draft.put(
                    RecordKind.TOKEN,
                    name,
                    token.content().toBuilder()
                            .clearRoles()
                            .addAllRoles(without(token.content().getRolesList()))
                            .build());
        }
    }

    private List<String> without(List<String> roles) {
        return roles.stream().filter(other -> !other.equals(role)).toList();
    }
}
