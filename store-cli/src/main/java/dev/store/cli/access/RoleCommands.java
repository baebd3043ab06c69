package dev.store.cli.access;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store role} command group: manage roles and their permissions (RBAC). */
@Command(
        name = "role",
        header = "Manage roles and their permissions (RBAC).",
        description = {"The roles reader, writer, operator and administrator are built in."},
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store role add shop",
            "  store role grant shop read,write shop/ --prefix",
            "  store role grant shop read --kind services",
            "  store role show shop"
        })
public final class RoleCommands extends GroupCommand {
    private RoleCommands(Context context) {
        super(context);
    }

    /** Builds {@code store role} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new RoleCommands(context))
                .add("list", RoleList::new)
                .add("show", RoleShow::new)
                .add("add", RoleAdd::new)
                .add("remove", RoleRemove::new)
                .add("grant", RoleGrant::new)
                .add("revoke", RoleRevoke::new);
    }
}
