package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic get} command: print the policy of a service, as it was written. */
@Command(name = "get", header = "Print the policy of a service, as it was written.")
final class TrafficGet extends PolicyGet {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    TrafficGet(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    String name() {
        return service;
    }
}
