package dev.store.cli.access;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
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
    public static CommandLine tree(Context context) {
        return new CommandLine(new UserCommands(context))
                .addSubcommand(new UserList(context))
                .addSubcommand(new UserAdd(context))
                .addSubcommand(new UserRemove(context))
                .addSubcommand(new UserPasswd(context))
                .addSubcommand(new UserGrant(context))
                .addSubcommand(new UserRevoke(context));
    }
}
