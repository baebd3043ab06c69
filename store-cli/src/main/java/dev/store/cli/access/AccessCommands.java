package dev.store.cli.access;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store access} command group: set the access-control mode, check permissions, or recover access. */
@Command(
        name = "access",
        header = "Set the access-control mode, check permissions, or recover access.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store access check alice write app/db",
            "  store access check alice read payments --kind services",
            "  store access mode",
            "  store access mode enforce",
            "  store access recover /var/lib/store"
        })
public final class AccessCommands extends GroupCommand {
    private AccessCommands(Context context) {
        super(context);
    }

    /** Builds {@code store access} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new AccessCommands(context))
                .add("check", AccessCheckCommand::new)
                .add("mode", AccessModeCommand::new)
                .add("recover", AccessRecover::new);
    }
}
