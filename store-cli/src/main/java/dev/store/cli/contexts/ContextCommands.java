package dev.store.cli.contexts;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store context} command group: manage contexts, which are saved connection profiles. */
@Command(
        name = "context",
        header = "Manage contexts, which are saved connection profiles.",
        description = {
            "A context holds the endpoints and credentials of a cluster. Commands use the current"
                    + " context, unless options or environment variables override it.",
            "Contexts are stored in $$STORE_CONTEXTS_FILE, else in $$STORE_CONFIG unless it holds a"
                    + " node's settings,",
            "else in store/contexts.yaml in $$XDG_CONFIG_HOME or ~/.config."
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store context add prod --endpoints a:7400,b:7400 --ca ca.pem",
            "  store context use prod",
            "  store login alice",
            "  store context list"
        })
public final class ContextCommands extends GroupCommand {
    private ContextCommands(Context context) {
        super(context);
    }

    /** Builds {@code store context} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new ContextCommands(context))
                .add("list", ContextList::new)
                .add("show", ContextShow::new)
                .add("use", ContextUse::new)
                .add("add", ContextAdd::new)
                .add("remove", ContextRemove::new);
    }
}
