package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store config release} command group: list, show, abort and roll back staged releases. */
@Command(
        name = "release",
        header = "List, show, abort and roll back staged releases.",
        description = "To start a staged release, add --stages to `store config apply` or `store config promote`.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store config apply config --stages 1,10%%,all --yes",
            "  store config release list",
            "  store config release rollback 7"
        })
final class ConfigReleaseCommands extends GroupCommand {
    private ConfigReleaseCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config release} with its subcommands. */
    static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigReleaseCommands(context))
                .add("list", ConfigReleaseList::new)
                .add("show", ConfigReleaseShow::new)
                .add("abort", ConfigReleaseAbort::new)
                .add("rollback", ConfigReleaseRollback::new);
    }
}
