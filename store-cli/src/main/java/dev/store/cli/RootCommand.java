package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

@Command(
        name = "store",
        header = "Configuration, service instances and locks in a replicated store.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "First steps:",
            "  store cluster start          three members on this machine",
            "  store put greeting hello",
            "  store get greeting",
            "  store watch greeting         in another terminal, then put again",
            "",
            "Exit codes: 0 success, 1 not found or condition false, 2 wrong usage,",
            "3 unavailable, 4 outcome unknown, 5 conflict with the current state,",
            "6 local or internal failure, 7 not authenticated or permission denied."
        })
final class RootCommand extends GroupCommand {
    RootCommand(Context context) {
        super(context);
    }
}
