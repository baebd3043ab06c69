package dev.store.cli.leases;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store lease} command group: grant, keep alive, show and revoke leases. */
@Command(
        name = "lease",
        header = "Grant, keep alive, show and revoke leases.",
        description =
                "Keys attached to a lease (store put --lease ID) are deleted when the lease expires or is revoked.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store lease grant 60s                     prints the id",
            "  store put service/a 10.0.0.1 --lease ID",
            "  store lease keep-alive ID                 runs until Ctrl-C",
            "  store lease ttl ID --keys",
            "  store lease revoke ID"
        })
public final class LeaseCommands extends GroupCommand {
    private LeaseCommands(Context context) {
        super(context);
    }

    /** Builds {@code store lease} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new LeaseCommands(context))
                .add("grant", LeaseGrant::new)
                .add("keep-alive", LeaseKeepAlive::new)
                .add("ttl", LeaseTtl::new)
                .add("list", LeaseList::new)
                .add("revoke", LeaseRevoke::new);
    }
}
