package dev.store.cli.regions;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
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
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new RegionCommands(context))
                .add("status", RegionStatus::new)
                .add("add", RegionAdd::new)
                .add("import", RegionImportCommand::new)
                .add("pause", RegionPause::new)
                .add("resume", RegionResume::new)
                .add("detach", RegionDetach::new)
                .add("remove", RegionRemove::new)
                .add("evacuate", RegionEvacuate::new);
    }
}
