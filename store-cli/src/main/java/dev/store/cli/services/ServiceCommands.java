package dev.store.cli.services;

import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code store service} command group: register, discover and watch service instances. */
@Command(
        name = "service",
        header = "Register, discover and watch service instances.",
        description = "An instance is identified by its service, its node (usually the host) and its id.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  store service register payments 10.0.0.7:8080 --ttl 15s -- ./payments",
            "  store service list",
            "  store service resolve payments",
            "  store service watch payments",
            "  store service drain payments host-1 8080",
            "  store service deregister payments host-1 8080",
            "  store service policy payments --balancing peak-ewma"
        })
public final class ServiceCommands extends GroupCommand {
    private ServiceCommands(Context context) {
        super(context);
    }

    /** Builds {@code store service} with its subcommands. */
    public static CommandLine tree(Context context) {
        return new CommandLine(new ServiceCommands(context))
                .addSubcommand(new ServiceRegister(context))
                .addSubcommand(new ServiceDeregister(context))
                .addSubcommand(new ServiceList(context))
                .addSubcommand(new ServiceResolve(context))
                .addSubcommand(new ServiceWatchCommand(context))
                .addSubcommand(new ServiceDrain(context))
                .addSubcommand(new ServiceWeight(context))
                .addSubcommand(new ServiceCheck(context))
                .addSubcommand(new ServicePolicyCommand(context))
                .addSubcommand(new ServiceForget(context));
    }
}
