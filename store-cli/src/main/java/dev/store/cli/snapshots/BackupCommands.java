package dev.store.cli.snapshots;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store backup} command group: list, check or restore the continuous backup. */
@Command(
        name = "backup",
        header = "List or verify the continuous backup, or restore any moment from it.",
        description = "The cluster saves the backup by itself if its nodes have the setting backup.target.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store backup list --config store.yaml",
            "  store backup verify --config store.yaml",
            "  store backup restore --config store.yaml --at 2026-05-04T09:30:00Z"
        })
public final class BackupCommands extends GroupCommand {

    private BackupCommands(Context context) {
        super(context);
    }

    /** Builds {@code store backup} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new BackupCommands(context))
                .add("list", BackupList::new)
                .add("verify", BackupVerify::new)
                .add("now", BackupNow::new)
                .add("restore", BackupRestore::new);
    }
}
