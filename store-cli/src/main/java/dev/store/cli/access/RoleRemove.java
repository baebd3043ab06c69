package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.DeleteRoleRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store role remove} command: delete a role, and remove it from all its holders. */
@Command(name = "remove", header = "Delete a role, and remove it from all its holders.")
final class RoleRemove extends CallCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "Role name.")
    String name = "";

    RoleRemove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DeleteRoleRequest request = DeleteRoleRequest.newBuilder().setName(name).build();
        return printConfirmation(
                "removed " + name,
                client.unary(AccessGrpc.getDeleteRoleMethod(), request).getHeader());
    }
}
