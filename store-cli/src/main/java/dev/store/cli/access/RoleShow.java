package dev.store.cli.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessRole;
import dev.store.api.v1.Grant;
import dev.store.api.v1.ListRolesRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store role show} command: show the permissions of a role, one grant per line. */
@Command(name = "show", header = "Show the permissions of a role, one grant per line.")
final class RoleShow extends CallCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "Role name.")
    String name = "";

    RoleShow(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        for (AccessRole role : client.unary(AccessGrpc.getListRolesMethod(), ListRolesRequest.getDefaultInstance())
                .getRolesList()) {
            if (role.getName().equals(name)) {
                return print(role);
            }
        }
        throw new StoreException(
                ErrorCode.ROLE_NOT_FOUND, "role: \"" + name + "\" (expected: a role that `store role list` shows)");
    }

    private int print(AccessRole role) throws IOException {
        if (json()) {
            Json document = new Json().object().field("name", role.getName()).field("built_in", role.getBuiltIn());
            Grants.write(document, "grants", role.getGrantsList());
            context.println(document.endObject().take());
        } else {
            for (Grant grant : role.getGrantsList()) {
                context.println(Grants.text(grant));
            }
        }
        return ExitCode.OK;
    }
}
