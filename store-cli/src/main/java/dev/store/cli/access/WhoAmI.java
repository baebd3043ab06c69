package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store whoami} command: show your identity, roles and permissions. */
@Command(name = "whoami", header = "Show your identity, roles and permissions.")
public final class WhoAmI extends CallCommand {
    public WhoAmI(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        WhoAmIResponse me = client.unary(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
        String mode = AccessModeCommand.ModeName.of(me.getMode());
        if (json()) {
            Json document = new Json().object().field("principal", me.getPrincipal());
            Grants.names(document, "roles", me.getRolesList());
            Grants.write(document, "grants", me.getGrantsList());
            context.println(document.field("expires_at_ms", me.getExpiresAtMs())
                    .field("mode", mode)
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println(Text.escapeControls(me.getPrincipal()));
        context.println("roles     " + (me.getRolesCount() == 0 ? "none" : String.join(", ", me.getRolesList())));
        for (Grant grant : me.getGrantsList()) {
            context.println("may       " + Grants.text(grant));
        }
        if (me.getExpiresAtMs() > 0) {
            context.println("until     " + Text.time(me.getExpiresAtMs()));
        }
        if (me.getMode() != dev.store.api.v1.AccessMode.ACCESS_MODE_ENFORCE) {
            context.println("mode      " + mode + ": access control is not enforced");
        }
        return ExitCode.OK;
    }
}
