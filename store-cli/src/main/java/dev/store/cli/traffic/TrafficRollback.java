package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic rollback} command: roll back a policy by publishing an old version again. */
@Command(
        name = "rollback",
        header = "Roll back a policy by publishing an old version again.",
        footer = {
            "",
            "Examples:",
            "  store traffic rollback payments           the version before the newest",
            "  store traffic rollback payments 3"
        })
final class TrafficRollback extends PolicyRollback {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    TrafficRollback(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    String name() {
        return service;
    }
}
