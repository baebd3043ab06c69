package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway rollback} command: roll back a gateway by publishing an old version again. */
@Command(
        name = "rollback",
        header = "Roll back a gateway by publishing an old version again.",
        footer = {
            "",
            "Examples:",
            "  store gateway rollback edge           the version before the newest",
            "  store gateway rollback edge 3"
        })
final class GatewayRollback extends PolicyRollback {

    @Parameters(index = "0", paramLabel = "GATEWAY", description = "Gateway name.")
    String gateway = "";

    GatewayRollback(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    String name() {
        return gateway;
    }
}
