package dev.store.cli.namespaces;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store namespace} command group: list namespaces and their usage, set quotas, and delete namespaces. */
@Command(
        name = "namespace",
        header = "List namespaces and their usage, set quotas, and delete namespaces.",
        description = "A namespace is created implicitly by its first key.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store namespace list",
            "  store namespace quota shop --keys 100000 --bytes 1GiB --changes 500"
        })
public final class NamespaceCommands extends GroupCommand {
    private NamespaceCommands(Context context) {
        super(context);
    }

    /** Builds {@code store namespace} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new NamespaceCommands(context))
                .add("list", NamespaceList::new)
                .add("quota", NamespaceQuota::new)
                .add("delete", NamespaceDelete::new);
    }
}
