package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store user add} command: add a user. */
@Command(
        name = "add",
        header = "Add a user.",
        description = "Prompts for the password, which must have at least 8 characters.",
        footer = {
            "",
            "Examples:",
            "  store user add alice --role reader --role shop",
            "  store user add payments --no-password       authenticates with a certificate"
        })
final class UserAdd extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "USER",
            description = "User name: 1 to 255 characters from a-z, A-Z, 0-9 and . _ - @ + : | / =")
    String user = "";

    @Mixin
    final Password password = new Password();

    @Option(
            names = "--no-password",
            order = 2,
            description = "Set no password. The user authenticates with a client certificate or a JWT.")
    boolean noPassword;

    @Option(names = "--role", paramLabel = "ROLE", order = 3, description = "Role to assign; may be repeated.")
    List<String> roles = List.of();

    UserAdd(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ChangeUserRequest.Builder request =
                ChangeUserRequest.newBuilder().setName(user).setCreate(true).addAllAddRoles(roles);
        if (noPassword) {
            request.setNoPassword(true);
        } else {
            request.setPassword(password.readNew(context, user));
        }
        return printConfirmation(
                "added " + user,
                client.unary(AccessGrpc.getChangeUserMethod(), request.build()).getHeader());
    }
}
