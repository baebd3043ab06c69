package dev.store.api.access;

import dev.store.api.client.Calls;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeRoleResponse;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.api.v1.DeleteRoleResponse;
import dev.store.api.v1.ListRolesRequest;
import dev.store.api.v1.ListRolesResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages the roles of the cluster. A write with an unknown outcome is not retried; check {@link #list} before you
 * repeat it.
 */
public final class Roles {
    private final Calls calls;

    Roles(Calls calls) {
        this.calls = calls;
    }

    /** Lists all roles: the built-in ones first, then sorted by name. */
    public CompletableFuture<List<Role>> list() {
        return calls.repeatable(
                        AccessGrpc.getListRolesMethod(),
                        ListRolesRequest.getDefaultInstance(),
                        ListRolesResponse::getHeader)
                .thenApply(response ->
                        response.getRolesList().stream().map(Role::of).toList());
    }

    /** Creates a role. Fails with ROLE_EXISTS if the name is taken. */
    public CompletableFuture<Role> create(String name, Grant... grants) {
        return change(
                ChangeRoleRequest.newBuilder().setName(name).setCreate(true).addAllAddGrants(Grant.toProto(grants)));
    }

    /** Adds grants to a role. */
    public CompletableFuture<Role> grant(String name, Grant... grants) {
        return change(ChangeRoleRequest.newBuilder().setName(name).addAllAddGrants(Grant.toProto(grants)));
    }

    /** Removes grants from a role. Each must be identical to a grant that was added. */
    public CompletableFuture<Role> revoke(String name, Grant... grants) {
        return change(ChangeRoleRequest.newBuilder().setName(name).addAllRemoveGrants(Grant.toProto(grants)));
    }

    /** Deletes a role, and removes it from all users and tokens. Returns the revision at which this takes effect. */
    public CompletableFuture<Long> delete(String name) {
        return calls.once(
                        AccessGrpc.getDeleteRoleMethod(),
                        DeleteRoleRequest.newBuilder().setName(name).build(),
                        DeleteRoleResponse::getHeader)
                .thenApply(response -> response.getHeader().getRevision());
    }

    private CompletableFuture<Role> change(ChangeRoleRequest.Builder request) {
        return calls.once(AccessGrpc.getChangeRoleMethod(), request.build(), ChangeRoleResponse::getHeader)
                .thenApply(response -> Role.of(response.getRole()));
    }
}
