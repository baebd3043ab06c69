package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store token create} command: create a service token and print it. */
@Command(
        name = "create",
        header = "Create a service token and print it.",
        description = "The token is shown only once. A client that uses it is authenticated as token:NAME.",
        footer = {
            "",
            "Examples:",
            "  store token create ci --role writer --ttl 90d",
            "  (umask 077; store token create payments --role shop > payments.token)"
        })
final class TokenCreate extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Token name: 1 to 64 characters from a-z, A-Z, 0-9 and . _ - @ +")
    String name = "";

    @Option(names = "--role", paramLabel = "ROLE", order = 1, description = "Role to assign; may be repeated.")
    List<String> roles = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            order = 2,
            description = "Lifetime of the token. Default: it never expires.")
    @Nullable
    String ttl;

    TokenCreate(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        CreateTokenRequest request = CreateTokenRequest.newBuilder()
                .setName(name)
                .addAllRoles(roles)
                .setTtlMs(ttl == null ? 0 : Durations.parseMillis("--ttl", ttl))
                .build();
        CreateTokenResponse response = client.unary(AccessGrpc.getCreateTokenMethod(), request);
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("name", name)
                                .field("token", response.getSecret())
                                .field("expires_at_ms", response.getToken().getExpiresAtMs())
                                .field("revision", response.getHeader().getRevision())
                                .endObject()
                                .take()
                        : response.getSecret());
        return ExitCode.OK;
    }
}
