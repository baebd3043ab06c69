package dev.store.cli.traffic;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/**
 * The {@code store traffic} command group: manage traffic policies: routes, traffic splitting, timeouts and retries.
 */
@Command(
        name = "traffic",
        header = "Manage traffic policies: routes, traffic splitting, timeouts and retries.",
        description = {
            "A service has at most one policy, in YAML or JSON. The policy is stored as the configuration entry",
            "store.traffic/SERVICE, so you can also use `store config` on it, for example for a canary release."
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store traffic apply -f payments.yaml -m \"5 percent to version 2\"",
            "  store traffic explain payments /pay --header x-canary=yes",
            "  store traffic history payments",
            "  store traffic rollback payments"
        })
public final class TrafficCommands extends GroupCommand {
    private TrafficCommands(Context context) {
        super(context);
    }

    /** Builds {@code store traffic} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new TrafficCommands(context))
                .add("apply", TrafficApply::new)
                .add("get", TrafficGet::new)
                .add("list", TrafficList::new)
                .add("explain", TrafficExplain::new)
                .add("diff", TrafficDiff::new)
                .add("history", TrafficHistory::new)
                .add("rollback", TrafficRollback::new)
                .add("delete", TrafficDelete::new);
    }
}
