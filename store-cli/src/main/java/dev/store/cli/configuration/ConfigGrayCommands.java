package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/**
 * The {@code store config gray} command group: manage canary (gray) releases, which give a version to some instances
 * first.
 */
@Command(
        name = "gray",
        header = "Manage canary (gray) releases, which give a version to some instances first.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store config gray start pay/limits.yaml -f new.yaml --percent 10",
            "  store config gray rule pay/limits.yaml --percent 50",
            "  store config receipts pay/limits.yaml",
            "  store config gray promote pay/limits.yaml --wait 1m",
            "  store config gray abort pay/limits.yaml"
        })
final class ConfigGrayCommands extends GroupCommand {
    private ConfigGrayCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config gray} with its subcommands. */
    static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigGrayCommands(context))
                .add("start", ConfigGrayStart::new)
                .add("rule", ConfigGrayRuleCommand::new)
                .add("promote", ConfigGrayPromote::new)
                .add("abort", ConfigGrayAbort::new)
                .add("list", ConfigGrayList::new);
    }
}
