package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;

/** The {@code store gateway list} command: list the gateways. */
@Command(name = "list", header = "List the gateways.")
final class GatewayList extends PolicyList {

    GatewayList(Context context) {
        super(context, PolicyKind.GATEWAY);
    }
}
