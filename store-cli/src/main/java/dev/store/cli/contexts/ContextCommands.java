package dev.store.cli.contexts;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code store context …}: clusters under names. */
@Command(
        name = "context",
        header = "Name clusters, with all that it takes to talk to them.",
        description = {
            "Commands talk to the current one, unless options or variables say otherwise. They are kept in",
            "$$STORE_CONTEXTS_FILE, else $$STORE_CONFIG unless it holds a node's settings,",
            "else store/contexts.yaml in $$XDG_CONFIG_HOME or ~/.config."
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

    /** All of {@code store context}. */
    public static CommandLine tree(Context context) {
        return new CommandLine(new ContextCommands(context))
                .addSubcommand(new ContextList(context))
                .addSubcommand(new ContextShow(context))
                .addSubcommand(new ContextUse(context))
                .addSubcommand(new ContextAdd(context))
                .addSubcommand(new ContextRemove(context));
    }
}
