package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store role add} command: create a role. */
@Command(name = "add", header = "Create a role. It has no permissions until you grant some.")
final class RoleAdd extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "ROLE",
            description = "Role name: 1 to 64 characters from a-z, A-Z, 0-9 and . _ - @ +")
    String name = "";

    RoleAdd(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ChangeRoleRequest request =
                ChangeRoleRequest.newBuilder().setName(name).setCreate(true).build();
        return printConfirmation(
                "added " + name,
                client.unary(AccessGrpc.getChangeRoleMethod(), request).getHeader());
    }
}
