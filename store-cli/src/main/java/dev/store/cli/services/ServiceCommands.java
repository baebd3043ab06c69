package dev.store.cli.services;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import dev.store.cli.command.GroupCommand;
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
            "  store service show payments",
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
    public static CommandGroup tree(Context context) {
        return new CommandGroup(new ServiceCommands(context))
                .add("register", ServiceRegister::new)
                .add("deregister", ServiceDeregister::new)
                .add("list", ServiceList::new)
                .add("show", ServiceShow::new)
                .add("resolve", ServiceResolve::new)
                .add("watch", ServiceWatchCommand::new)
                .add("drain", ServiceDrain::new)
                .add("weight", ServiceWeight::new)
                .add("check", ServiceCheck::new)
                .add("policy", ServicePolicyCommand::new)
                .add("forget", ServiceForget::new);
    }
}
