package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Base class of the commands that assign roles to a user or remove them. */
@Command
abstract class UserRoles extends CallCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "User name.")
    String user = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "One or more roles.")
    List<String> roles = List.of();

    UserRoles(Context context) {
        super(context);
    }

    @Override
    protected final int run(BlockingClient client) throws IOException {
        ChangeUserRequest request = change(ChangeUserRequest.newBuilder().setName(user));
        return printConfirmation(
                confirmation(String.join(", ", roles)),
                client.unary(AccessGrpc.getChangeUserMethod(), request).getHeader());
    }

    /** Completes the request that adds or removes the roles. */
    abstract ChangeUserRequest change(ChangeUserRequest.Builder request);

    /** Returns the confirmation message. */
    abstract String confirmation(String listed);
}
