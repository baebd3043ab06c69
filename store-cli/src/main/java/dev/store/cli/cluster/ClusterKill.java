package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store cluster kill} command: kill a node with SIGKILL, to simulate a crash. */
@Command(
        name = "kill",
        header = "Kill a node with SIGKILL, to simulate a crash.",
        footer = {"", "Examples:", "  store cluster kill 2", "  store cluster restart 2      starts it again"})
final class ClusterKill extends LocalCommand {
    @Parameters(index = "0", paramLabel = "N", description = "Node number.")
    int number;

    ClusterKill(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        LocalCluster cluster = local.cluster(context.environment());
        boolean killed = cluster.kill(number);
        String name = cluster.layout().node(number).name();
        if (local.json()) {
            context.println(new Json()
                    .object()
                    .field("name", name)
                    .field("killed", killed)
                    .endObject()
                    .take());
        } else {
            context.println(killed ? name + " killed" : name + " was not running");
        }
        return killed ? ExitCode.OK : ExitCode.NO;
    }
}
