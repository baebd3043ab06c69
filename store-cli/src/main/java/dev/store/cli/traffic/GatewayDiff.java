package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway diff} command: compare two versions of a gateway. */
@Command(
        name = "diff",
        header = "Compare two versions of a gateway.",
        footer = {
            "",
            "Examples:",
            "  store gateway diff edge           the newest version and the previous one",
            "  store gateway diff edge 3 5"
        })
final class GatewayDiff extends PolicyDiff {

    @Parameters(index = "0", paramLabel = "GATEWAY", description = "Gateway name.")
    String gateway = "";

    GatewayDiff(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    String name() {
        return gateway;
    }
}
