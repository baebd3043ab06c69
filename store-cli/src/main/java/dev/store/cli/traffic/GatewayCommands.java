package dev.store.cli.traffic;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store gateway} command group: manage API gateways. */
@Command(
        name = "gateway",
        header = "Manage API gateways: TLS, hosts, routes, JWT, CORS and rate limits.",
        description = {
            "A gateway is a YAML or JSON document that Envoy runs. It is stored as the configuration entry",
            "store.gateway/NAME, so you can also use `store config` on it, for example for a canary release."
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store gateway apply -f edge.yaml",
            "  store xds bootstrap --for envoy --gateway edge > envoy.json",
            "  store gateway explain edge /pay --host shop.example.com",
            "  store gateway rollback edge"
        })
public final class GatewayCommands extends GroupCommand {

    private GatewayCommands(Context context) {
        super(context);
    }

    /** Builds {@code store gateway} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new GatewayCommands(context))
                .add("apply", GatewayApply::new)
                .add("get", GatewayGet::new)
                .add("list", GatewayList::new)
                .add("explain", GatewayExplain::new)
                .add("diff", GatewayDiff::new)
                .add("history", GatewayHistory::new)
                .add("rollback", GatewayRollback::new)
                .add("delete", GatewayDelete::new);
    }
}
