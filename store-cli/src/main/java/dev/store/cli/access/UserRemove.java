package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.DeleteUserRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store user remove} command: delete a user and revoke the user's login tokens. */
@Command(name = "remove", header = "Delete a user and revoke the user's login tokens.")
final class UserRemove extends CallCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "User name.")
    String name = "";

    UserRemove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DeleteUserRequest request = DeleteUserRequest.newBuilder().setName(name).build();
        return printConfirmation(
                "removed " + name,
                client.unary(AccessGrpc.getDeleteUserMethod(), request).getHeader());
    }
}
