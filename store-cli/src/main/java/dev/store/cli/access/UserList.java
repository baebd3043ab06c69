package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessUser;
import dev.store.api.v1.ListUsersRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store user list} command: list the users with their roles. */
@Command(name = "list", header = "List the users with their roles.")
final class UserList extends CallCommand {
    private static final Columns<AccessUser> COLUMNS = new Columns<AccessUser>()
            .text("USER", "name", AccessUser::getName)
            .cell("ROLES", user -> String.join(", ", user.getRolesList()))
            .flexible()
            .field((json, user) -> Grants.names(json, "roles", user.getRolesList()))
            .cell("PASSWORD", user -> user.getHasPassword() ? "yes" : "no")
            .field((json, user) -> json.field("has_password", user.getHasPassword()))
            .time("CHANGED", "modified_at_ms", AccessUser::getModifiedAtMs)
            .field((json, user) -> json.field("created_at_ms", user.getCreatedAtMs()));

    UserList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<AccessUser> users = listing("users", COLUMNS);
        users.add(client.unary(AccessGrpc.getListUsersMethod(), ListUsersRequest.getDefaultInstance())
                .getUsersList());
        return users.print("no users");
    }
}
