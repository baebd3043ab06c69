package dev.store.cli.access;

import dev.store.api.v1.ChangeUserRequest;
import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store user grant} command: assign roles to a user. */
@Command(name = "grant", header = "Assign roles to a user.")
final class UserGrant extends UserRoles {
    UserGrant(Context context) {
        super(context);
    }

    @Override
    ChangeUserRequest change(ChangeUserRequest.Builder request) {
        return request.addAllAddRoles(roles).build();
    }

    @Override
    String confirmation(String listed) {
        return "granted " + listed + " to " + user;
    }
}
