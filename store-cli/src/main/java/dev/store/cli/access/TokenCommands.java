package dev.store.cli.access;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store token} command group: list, create and revoke service tokens. */
@Command(
        name = "token",
        header = "List, create and revoke service tokens.",
        description = {"Users get their tokens from `store login`."},
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  store token create ci --role writer --ttl 90d", "  store token revoke ci"})
public final class TokenCommands extends GroupCommand {
    private TokenCommands(Context context) {
        super(context);
    }

    /** Builds {@code store token} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new TokenCommands(context))
                .add("list", TokenList::new)
                .add("create", TokenCreate::new)
                .add("revoke", TokenRevoke::new);
    }
}
