package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store passwd} command: change your own password. */
@Command(
        name = "passwd",
        header = "Change your own password. This revokes your login tokens.",
        description = "Administrators reset the passwords of other users with `store user passwd`.",
        footer = {
            "",
            "Examples:",
            "  store passwd alice",
            "  printf 'old\\nnew\\n' | store passwd alice --password-stdin"
        })
public final class PasswdCommand extends CallCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "Your user name.")
    String user = "";

    @Mixin
    final Password password = new Password();

    public PasswdCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Password.Change change = password.readChange(context, user);
        ChangePasswordRequest request = ChangePasswordRequest.newBuilder()
                .setUser(user)
                .setPassword(change.current())
                .setNewPassword(change.next())
                .build();
        return printConfirmation(
                "changed the password of " + user + "; log in again with `store login " + user + "`",
                client.unary(AccessGrpc.getChangePasswordMethod(), request).getHeader());
    }
}
