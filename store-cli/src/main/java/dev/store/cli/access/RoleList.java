package dev.store.cli.access;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessRole;
import dev.store.api.v1.ListRolesRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** The {@code store role list} command: list the roles with their permissions. */
@Command(name = "list", header = "List the roles with their permissions.")
final class RoleList extends CallCommand {
    private static final Columns<AccessRole> COLUMNS = new Columns<AccessRole>()
            .text("ROLE", "name", AccessRole::getName)
            .cell("BUILT IN", role -> role.getBuiltIn() ? "yes" : "no")
            .field((json, role) -> json.field("built_in", role.getBuiltIn()))
            .cell(
                    "PERMISSIONS",
                    role -> role.getGrantsList().stream().map(Grants::text).collect(Collectors.joining("; ")))
            .flexible()
            .field((json, role) -> Grants.write(json, "grants", role.getGrantsList()));

    RoleList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<AccessRole> roles = listing("roles", COLUMNS);
        roles.add(client.unary(AccessGrpc.getListRolesMethod(), ListRolesRequest.getDefaultInstance())
                .getRolesList());
        return roles.print("no roles");
    }
}
