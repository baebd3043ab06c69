package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The top-level {@code store} command, whose help lists all other commands. */
@Command(
        name = "store",
        header = "A replicated store for configuration, service discovery and locks.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Getting started:",
            "  store cluster start          start three members on this machine",
            "  store put greeting hello",
            "  store get greeting",
            "  store watch greeting         run in another terminal, then put again",
            "",
            "Exit codes: 0 success, 1 not found or condition false, 2 wrong usage,",
            "3 unavailable, 4 outcome unknown, 5 conflict with the current state,",
            "6 local or internal failure, 7 not authenticated or permission denied,",
            "8 differences found, 9 restore incomplete."
        })
final class RootCommand extends GroupCommand {
    RootCommand(Context context) {
        super(context);
    }
}
