package dev.store.cli.regions;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code store region} command group: link clusters, copy services and configuration, and evacuate a region. */
@Command(
        name = "region",
        header = "Copy services and configuration from other regions, and evacuate this one.",
        description = "Run each command against the cluster that receives the copies. To let a service fail over, see"
                + " `store service policy --help`.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store region add us us1:7400,us2:7400 --credential us",
            "  store region import us --service 'pay*' --group shared",
            "  store region status"
        })
public final class RegionCommands extends GroupCommand {

    private RegionCommands(Context context) {
        super(context);
    }

    /** Builds {@code store region} with its subcommands. */
    public static CommandLine tree(Context context) {
        return new CommandLine(new RegionCommands(context))
                .addSubcommand(new RegionStatus(context))
                .addSubcommand(new RegionAdd(context))
                .addSubcommand(new RegionImportCommand(context))
                .addSubcommand(new RegionPause(context))
                .addSubcommand(new RegionResume(context))
                .addSubcommand(new RegionDetach(context))
                .addSubcommand(new RegionRemove(context))
                .addSubcommand(new RegionEvacuate(context));
    }
}
