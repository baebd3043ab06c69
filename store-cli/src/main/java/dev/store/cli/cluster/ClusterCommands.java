package dev.store.cli.cluster;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store cluster} command group: run a local cluster on this machine. */
@Command(
        name = "cluster",
        header = "Run a local cluster on this machine.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store cluster start          three nodes on 127.0.0.1:7400, :7410 and :7420",
            "  store cluster status",
            "  store cluster kill 2         simulates a crash with SIGKILL",
            "  store cluster restart 2",
            "  store cluster stop           keeps the data for the next start",
            "  store cluster destroy        also deletes the data"
        })
public final class ClusterCommands extends GroupCommand {
    private ClusterCommands(Context context) {
        super(context);
    }

    /** Builds {@code store cluster} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new ClusterCommands(context))
                .add("start", ClusterStart::new)
                .add("status", ClusterStatus::new)
                .add("stop", ClusterStop::new)
                .add("restart", ClusterRestart::new)
                .add("kill", ClusterKill::new)
                .add("destroy", ClusterDestroy::new);
    }
}
