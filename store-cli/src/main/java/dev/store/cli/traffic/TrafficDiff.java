package dev.store.cli.traffic;

import dev.store.cli.command.Context;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic diff} command: compare two versions of a policy. */
@Command(
        name = "diff",
        header = "Compare two versions of a policy.",
        footer = {
            "",
            "Examples:",
            "  store traffic diff payments           the newest version and the previous one",
            "  store traffic diff payments 3         version 3 and the newest",
            "  store traffic diff payments 3 5"
        })
final class TrafficDiff extends PolicyDiff {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    TrafficDiff(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    String name() {
        return service;
    }
}
