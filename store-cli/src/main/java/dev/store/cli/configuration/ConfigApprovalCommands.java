package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store config approval} command group: approval rules and change requests. */
@Command(
        name = "approval",
        header = "Require approval for changes, and review change requests.",
        description = "To submit a change request, add --request to the command that makes the change.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store config approval require pay",
            "  store config publish pay/limits.yaml -f limits.yaml --request",
            "  store config approval list",
            "  store config approval show 1",
            "  store config approval approve 1"
        })
final class ConfigApprovalCommands extends GroupCommand {
    private ConfigApprovalCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config approval} with its subcommands. */
    static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigApprovalCommands(context))
                .add("require", ConfigApprovalRequire::new)
                .add("remove", ConfigApprovalRemove::new)
                .add("rules", ConfigApprovalRules::new)
                .add("list", ConfigApprovalList::new)
                .add("show", ConfigApprovalShow::new)
                .add("approve", ConfigApprovalApprove::new)
                .add("reject", ConfigApprovalReject::new);
    }
}
