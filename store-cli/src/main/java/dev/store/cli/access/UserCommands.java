package dev.store.cli.access;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store user} command group: manage users and their roles. */
@Command(
        name = "user",
        header = "Manage users and their roles.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store user add alice --role reader",
            "  store user grant alice shop writer",
            "  store user passwd alice",
            "  store user list"
        })
public final class UserCommands extends GroupCommand {
    private UserCommands(Context context) {
        super(context);
    }

    /** Builds {@code store user} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new UserCommands(context))
                .add("list", UserList::new)
                .add("add", UserAdd::new)
                .add("remove", UserRemove::new)
                .add("passwd", UserPasswd::new)
                .add("grant", UserGrant::new)
                .add("revoke", UserRevoke::new);
    }
}
