package dev.store.cli.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.FileAccess;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.LogoutRequest;
import dev.store.api.v1.RevokeOidcLoginRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.contextfile.SavedLogin;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** The {@code store logout} command: revoke your login token and delete it from the context. */
@Command(name = "logout", header = "Revoke your login token and delete it from the context.")
public final class LogoutCommand extends CallCommand {
    public LogoutCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ContextsFile file = ContextsFile.of(context.environment());
        ClusterContexts contexts = file.read();
        String name = cluster.config(context.environment()).context();
        ClusterContext saved = contexts.all().get(name);
        if (saved == null || saved.get(ClusterContext.TOKEN).isEmpty()) {
            context.err().println("store: not logged in");
            return ExitCode.NO;
        }
        // A refusal must not delete the only copy of a token that is still valid.
        client.requireConfidential();
        try {
            revoke(client, SavedLogin.of(file, saved));
        } catch (StoreException e) {
            // The local copy is deleted in any case. A token that is already invalid needs no warning.
            if (e.code() != ErrorCode.UNAUTHENTICATED) {
                context.err()
                        .println("store: the token was deleted locally, but may still be valid: " + e.getMessage());
            }
        }
        file.write(contexts.with(name, saved.with(ClusterContext.TOKEN, "")));
        context.println(
                json() ? new Json().object().field("context", name).endObject().take() : "logged out, context " + name);
        return ExitCode.OK;
    }

    private void revoke(BlockingClient client, @Nullable SavedLogin login) {
        if (login == null) {
            var _ = client.unary(AccessGrpc.getLogoutMethod(), LogoutRequest.getDefaultInstance());
            return;
        }
        try {
            SavedLogin.Renewal renewal = login.renewal();
            if (!renewal.refreshToken().isEmpty()) {
                var _ = client.unary(
                        AccessGrpc.getRevokeOidcLoginMethod(),
                        RevokeOidcLoginRequest.newBuilder()
                                .setProvider(renewal.provider())
                                .setRefreshToken(renewal.refreshToken())
                                .build());
            }
        } catch (IOException e) {
            context.err()
                    .println("store: the saved login cannot be read, so it was not revoked: "
                            + FileAccess.readFailure(e));
        }
    }
}
