package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store config key} command group: create and rotate the master key of secret entries. */
@Command(
        name = "key",
        header = "Create and rotate the master key of secret entries.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  store config key add master.key", "  store config key rotate"})
final class ConfigKeyCommands extends GroupCommand {
    private ConfigKeyCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config key} with its subcommands. */
    static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigKeyCommands(context))
                .add("add", ConfigKeyAdd::new)
                .add("rotate", ConfigKeyRotate::new);
    }
}
