package dev.store.api.access;

import dev.store.api.v1.AccessUser;
import java.time.Instant;
import java.util.List;

/**
 * A user, without any secrets.
 *
 * @param roles names of the user's roles, in order
 * @param hasPassword whether the user can log in with a password
 */
public record User(String name, List<String> roles, boolean hasPassword, Instant createdAt, Instant modifiedAt) {
    static User of(AccessUser user) {
        return new User(
                user.getName(),
                List.copyOf(user.getRolesList()),
                user.getHasPassword(),
                Instant.ofEpochMilli(user.getCreatedAtMs()),
                Instant.ofEpochMilli(user.getModifiedAtMs()));
    }
}
