package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store token revoke} command: revoke a token. */
@Command(name = "revoke", header = "Revoke a token.")
final class TokenRevoke extends CallCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Token name.")
    String name = "";

    TokenRevoke(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RevokeTokenRequest request =
                RevokeTokenRequest.newBuilder().setName(name).build();
        return printConfirmation(
                "revoked " + name,
                client.unary(AccessGrpc.getRevokeTokenMethod(), request).getHeader());
    }
}
