package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store cluster restart} command: stop a node gracefully if it is running, and start it again. */
@Command(name = "restart", header = "Stop a node gracefully if it is running, and start it again.")
final class ClusterRestart extends LocalCommand {
    @Parameters(index = "0", paramLabel = "N", description = "Node number.")
    int number;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "60s",
            order = 1,
            description = "How long to wait until the node knows a leader. Default: ${DEFAULT-VALUE}.")
    String wait = "60s";

    ClusterRestart(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        LocalCluster cluster = local.cluster(context.environment());
        cluster.restart(number, Durations.parseMillis("--wait", wait), progress);
        if (local.json()) {
            context.println(new Json()
                    .object()
                    .field("restarted", cluster.layout().node(number).name())
                    .endObject()
                    .take());
        }
        return ExitCode.OK;
    }
}
