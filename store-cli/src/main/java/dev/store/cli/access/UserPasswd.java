package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store user passwd} command: set a user's password. */
@Command(name = "passwd", header = "Set a user's password. This revokes the user's login tokens.")
final class UserPasswd extends CallCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "User name.")
    String user = "";

    @Mixin
    final Password password = new Password();

    UserPasswd(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ChangeUserRequest request = ChangeUserRequest.newBuilder()
                .setName(user)
                .setPassword(password.readNew(context, user))
                .build();
        return printConfirmation(
                "changed the password of " + user,
                client.unary(AccessGrpc.getChangeUserMethod(), request).getHeader());
    }
}
