package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store config} command group: publish, read, compare, roll back and watch configuration. */
@Command(
        name = "config",
        header = "Publish, read, compare, roll back and watch configuration.",
        description = "A configuration entry is named GROUP/NAME. Its versions are numbered from 1.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store config publish pay/limits.yaml -f limits.yaml -m \"raise the limit\"",
            "  store config get pay/limits.yaml",
            "  store config history pay/limits.yaml",
            "  store config diff pay/limits.yaml 3 5",
            "  store config rollback pay/limits.yaml 3",
            "  store config watch pay/limits.yaml"
        })
public final class ConfigCommands extends GroupCommand {
    private ConfigCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigCommands(context))
                .add("publish", ConfigPublish::new)
                .add("get", ConfigGet::new)
                .add("list", ConfigList::new)
                .add("search", ConfigSearch::new)
                .add("history", ConfigHistory::new)
                .add("diff", ConfigDiff::new)
                .add("rollback", ConfigRollback::new)
                .add("delete", ConfigDelete::new)
                .add("purge", ConfigPurge::new)
                .add("gray", ConfigGrayCommands::tree)
                .add("approval", ConfigApprovalCommands::tree)
                .add("receipts", ConfigReceipts::new)
                .add("watch", ConfigWatch::new)
                .add("export", ConfigExport::new)
                .add("import", ConfigImport::new)
                .add("apply", ConfigApply::new)
                .add("compare", ConfigCompare::new)
                .add("promote", ConfigPromote::new)
                .add("release", ConfigReleaseCommands::tree)
                .add("schema", ConfigSchemaCommands::tree)
                .add("key", ConfigKeyCommands::tree)
                .add("retention", ConfigRetentionCommand::new);
    }
}
