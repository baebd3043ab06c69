package dev.store.cli.access;

import dev.store.api.v1.ChangeUserRequest;
import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store user revoke} command: remove roles from a user. */
@Command(name = "revoke", header = "Remove roles from a user.")
final class UserRevoke extends UserRoles {
    UserRevoke(Context context) {
        super(context);
    }

    @Override
    ChangeUserRequest change(ChangeUserRequest.Builder request) {
        return request.addAllRemoveRoles(roles).build();
    }

    @Override
    String confirmation(String listed) {
        return "revoked " + listed + " from " + user;
    }
}
