package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway get} command: print a gateway, as it was written. */
@Command(name = "get", header = "Print a gateway, as it was written.")
final class GatewayGet extends PolicyGet {

    @Parameters(index = "0", paramLabel = "GATEWAY", description = "Gateway name.")
    String gateway = "";

    GatewayGet(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    String name() {
        return gateway;
    }
}
