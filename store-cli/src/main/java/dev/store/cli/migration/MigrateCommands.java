package dev.store.cli.migration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store migrate} command group. */
@Command(
        name = "migrate",
        header = "Copy data from etcd, Consul, ZooKeeper or Nacos.",
        synopsisSubcommandLabel = "COMMAND")
public final class MigrateCommands extends GroupCommand {
    private MigrateCommands(Context context) {
        super(context);
    }

    /** Builds {@code store migrate} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new MigrateCommands(context)).add("from", MigrateFrom::new);
    }
}
