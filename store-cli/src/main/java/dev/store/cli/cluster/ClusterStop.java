package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store cluster stop} command: stop all nodes gracefully and keep their data. */
@Command(name = "stop", header = "Stop all nodes gracefully and keep their data.")
final class ClusterStop extends LocalCommand {
    ClusterStop(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        int stopped = 0;
        for (LocalCluster cluster : local.clusters(context.environment())) {
            stopped += cluster.stop(progress);
        }
        progress.clear();
        if (local.json()) {
            context.println(
                    new Json().object().field("stopped", stopped).endObject().take());
        } else if (stopped == 0) {
            context.println("no node was running");
        }
        return ExitCode.OK;
    }
}
