package dev.store.cli.xds;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine.Command;

/** The {@code store xds} command group: configure and inspect xDS clients: gRPC applications and proxies. */
@Command(
        name = "xds",
        header = "Configure and inspect xDS clients: gRPC applications and proxies.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store xds bootstrap --for grpc > xds.json",
            "  store xds clients --refused",
            "  store xds dump shop-1 --kind endpoints"
        })
public final class XdsCommands extends GroupCommand {
    private XdsCommands(Context context) {
        super(context);
    }

    /** Builds {@code store xds} with its subcommands. */
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new XdsCommands(context))
                .add("bootstrap", XdsBootstrap::new)
                .add("clients", XdsClients::new)
                .add("dump", XdsDump::new)
                .add("drain", XdsDrain::new);
    }
}
