package dev.store.cli.configuration;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store config schema} command group: manage the JSON Schemas that validate published content. */
@Command(
        name = "schema",
        header = "Manage the JSON Schemas that validate published content.",
        description = "A schema applies to one entry, or to all entries of a group.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store config schema set pay limits.schema.json",
            "  store config schema set pay/limits.yaml - < limits.schema.json",
            "  store config schema get pay",
            "  store config schema delete pay"
        })
final class ConfigSchemaCommands extends GroupCommand {
    private ConfigSchemaCommands(Context context) {
        super(context);
    }

    /** Builds {@code store config schema} with its subcommands. */
    static CommandGroup tree(Context context) {
        return new CommandGroup(new ConfigSchemaCommands(context))
                .add("set", ConfigSchemaSet::new)
                .add("get", ConfigSchemaGet::new)
                .add("list", ConfigSchemaList::new)
                .add("delete", ConfigSchemaDelete::new);
    }
}
