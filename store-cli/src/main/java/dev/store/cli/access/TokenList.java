package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessToken;
import dev.store.api.v1.ListTokensRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store token list} command: list the service tokens, without their secrets. */
@Command(name = "list", header = "List the service tokens, without their secrets.")
final class TokenList extends CallCommand {
    private static final Columns<AccessToken> COLUMNS = new Columns<AccessToken>()
            .text("TOKEN", "name", AccessToken::getName)
            .cell("ROLES", token -> String.join(", ", token.getRolesList()))
            .flexible()
            .field((json, token) -> Grants.names(json, "roles", token.getRolesList()))
            .time("EXPIRES", "expires_at_ms", AccessToken::getExpiresAtMs)
            .onlyIf(token -> token.getExpiresAtMs() > 0)
            .time("CREATED", "created_at_ms", AccessToken::getCreatedAtMs)
            .text("BY", "created_by", AccessToken::getCreatedBy);

    TokenList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<AccessToken> tokens = listing("tokens", COLUMNS);
        tokens.add(client.unary(AccessGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance())
                .getTokensList());
        return tokens.print("no tokens");
    }
}
