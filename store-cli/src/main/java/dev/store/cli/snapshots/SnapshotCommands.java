package dev.store.cli.snapshots;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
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
    public static CommandLine tree(Context context) {
        return new CommandLine(new SnapshotCommands(context))
                .addSubcommand(new SnapshotSave(context))
                .addSubcommand(new SnapshotVerify(context))
                .addSubcommand(new SnapshotRestore(context));
    }
}
