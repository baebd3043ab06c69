package dev.store.cli.setup;

import dev.store.cli.command.CallCommand;
import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store setup} command group. */
@Command(
        name = "setup",
        header = "Keep roles, quotas, approval rules and service policies in a file.",
        description = "The file also has the users' roles, but no password or token. With -n, a command covers only"
                + " the quota, the approval rules and the service policies of that namespace.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store setup export > setup.yaml",
            "  store setup apply setup.yaml --context us",
            "  store setup compare eu us"
        })
public final class SetupCommands extends GroupCommand {
    private SetupCommands(Context context) {
        super(context);
    }

    /** Builds {@code store setup} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new SetupCommands(context))
                .add("export", SetupExport::new)
                .add("compare", SetupCompare::new)
                .add("apply", SetupApply::new);
    }

    /** The namespace of {@code -n}, or empty for the whole cluster. A context's default namespace selects nothing. */
    static String selectedNamespace(CallCommand command) {
        return command.cluster.hasNamespaceOption() ? command.namespace() : "";
    }
}
