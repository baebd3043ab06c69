package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic history} command: list the versions of a policy, newest first. */
@Command(name = "history", header = "List the versions of a policy, newest first.")
final class TrafficHistory extends PolicyHistory {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    TrafficHistory(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    String name() {
        return service;
    }
}
