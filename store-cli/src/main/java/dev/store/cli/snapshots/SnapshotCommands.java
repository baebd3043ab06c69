package dev.store.cli.snapshots;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store snapshot} command group: back up the cluster to a file, or restore a backup. */
@Command(
        name = "snapshot",
        header = "Save the cluster's state to a file, or restore such a file.",
        description = "For regular backups, use the continuous backup; see store backup --help.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store snapshot save backup.store",
            "  store snapshot verify backup.store",
            "  store snapshot restore --help"
        })
public final class SnapshotCommands extends GroupCommand {
    private SnapshotCommands(Context context) {
        super(context);
    }

    /** Builds {@code store snapshot} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new SnapshotCommands(context))
                .add("save", SnapshotSave::new)
                .add("verify", SnapshotVerify::new)
                .add("restore", SnapshotRestore::new);
    }
}
