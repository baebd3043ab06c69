package dev.store.cli;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import dev.store.cli.command.ServerCommand;
import picocli.CommandLine.Command;

/** The {@code store kubernetes} command group. */
@Command(
        name = "kubernetes",
        header = "Connect a Kubernetes cluster to Store.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  store kubernetes sync --help"})
final class KubernetesCommands extends GroupCommand {
    private KubernetesCommands(Context context) {
        super(context);
    }

    static CommandGroup tree(Context context) {
        return new CommandGroup(new KubernetesCommands(context)).add("sync", Sync::new);
    }

    /** A placeholder for the help and for completion. bin/store runs the real command. */
    @Command(name = "sync", header = "Sync services and configuration. See: store kubernetes sync --help")
    static final class Sync extends ServerCommand {
        Sync(Context context) {
            super(context);
        }
    }
}
