package dev.store.cli.configuration;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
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
    public static CommandLine tree(Context context) {
        return new CommandLine(new ConfigCommands(context))
                .addSubcommand(new ConfigPublish(context))
                .addSubcommand(new ConfigGet(context))
                .addSubcommand(new ConfigList(context))
                .addSubcommand(new ConfigSearch(context))
                .addSubcommand(new ConfigHistory(context))
                .addSubcommand(new ConfigDiff(context))
                .addSubcommand(new ConfigRollback(context))
                .addSubcommand(new ConfigDelete(context))
                .addSubcommand(new ConfigPurge(context))
                .addSubcommand(ConfigGrayCommands.tree(context))
                .addSubcommand(ConfigApprovalCommands.tree(context))
                .addSubcommand(new ConfigReceipts(context))
                .addSubcommand(new ConfigWatch(context))
                .addSubcommand(new ConfigExport(context))
                .addSubcommand(new ConfigImport(context))
                .addSubcommand(new ConfigApply(context))
                .addSubcommand(new ConfigCompare(context))
                .addSubcommand(new ConfigPromote(context))
                .addSubcommand(ConfigReleaseCommands.tree(context))
                .addSubcommand(ConfigSchemaCommands.tree(context))
                .addSubcommand(ConfigKeyCommands.tree(context))
                .addSubcommand(new ConfigRetentionCommand(context));
    }
}
