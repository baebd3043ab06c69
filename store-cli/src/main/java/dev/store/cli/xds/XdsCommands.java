package dev.store.cli.xds;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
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
    public static CommandLine tree(Context context) {
        return new CommandLine(new XdsCommands(context))
                .addSubcommand(new XdsBootstrap(context))
                .addSubcommand(new XdsClients(context))
                .addSubcommand(new XdsDump(context))
                .addSubcommand(new XdsDrain(context));
    }
}
