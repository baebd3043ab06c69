package dev.store.api.access;

import dev.store.api.client.Calls;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ChangeUserResponse;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.api.v1.DeleteUserResponse;
import dev.store.api.v1.ListUsersRequest;
import dev.store.api.v1.ListUsersResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages the users of the cluster. A write with an unknown outcome is not retried; check {@link #list} before you
 * repeat it.
 */
public final class Users {
    private final Calls calls;

    Users(Calls calls) {
        this.calls = calls;
    }

    /** Lists all users, sorted by name. */
    public CompletableFuture<List<User>> list() {
        return calls.repeatable(
                        AccessGrpc.getListUsersMethod(),
                        ListUsersRequest.getDefaultInstance(),
                        ListUsersResponse::getHeader)
                .thenApply(response ->
                        response.getUsersList().stream().map(User::of).toList());
    }

    /** Creates a user with a password of 8 to 1,024 bytes. Fails with USER_EXISTS if the name is taken. */
    public CompletableFuture<User> create(String name, String password, String... roles) {
        return change(ChangeUserRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .setPassword(password)
                .addAllAddRoles(List.of(roles)));
    }

    /** Creates a user who authenticates with a certificate or an identity provider's token instead of a password. */
    public CompletableFuture<User> createWithoutPassword(String name, String... roles) {
        return change(ChangeUserRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .setNoPassword(true)
                .addAllAddRoles(List.of(roles)));
    }

    /** Changes a user's password and revokes the user's login tokens. */
    public CompletableFuture<User> changePassword(String name, String password) {
        return change(ChangeUserRequest.newBuilder().setName(name).setPassword(password));
    }

    /** Removes a user's password and revokes the user's login tokens. */
    public CompletableFuture<User> removePassword(String name) {
        return change(ChangeUserRequest.newBuilder().setName(name).setNoPassword(true));
    }

    /** Assigns roles to a user. */
    public CompletableFuture<User> grant(String name, String... roles) {
        return change(ChangeUserRequest.newBuilder().setName(name).addAllAddRoles(List.of(roles)));
    }

    /** Removes roles from a user. */
    public CompletableFuture<User> revoke(String name, String... roles) {
        return change(ChangeUserRequest.newBuilder().setName(name).addAllRemoveRoles(List.of(roles)));
    }

    /** Deletes a user and revokes the user's login tokens. Returns the revision at which this takes effect. */
    public CompletableFuture<Long> delete(String name) {
        return calls.once(
                        AccessGrpc.getDeleteUserMethod(),
                        DeleteUserRequest.newBuilder().setName(name).build(),
                        DeleteUserResponse::getHeader)
                .thenApply(response -> response.getHeader().getRevision());
    }

    private CompletableFuture<User> change(ChangeUserRequest.Builder request) {
        return calls.once(AccessGrpc.getChangeUserMethod(), request.build(), ChangeUserResponse::getHeader)
                .thenApply(response -> User.of(response.getUser()));
    }
}
