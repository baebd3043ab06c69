package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway history} command: list the versions of a gateway, newest first. */
@Command(name = "history", header = "List the versions of a gateway, newest first.")
final class GatewayHistory extends PolicyHistory {

    @Parameters(index = "0", paramLabel = "GATEWAY", description = "Gateway name.")
    String gateway = "";

    GatewayHistory(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    String name() {
        return gateway;
    }
}
