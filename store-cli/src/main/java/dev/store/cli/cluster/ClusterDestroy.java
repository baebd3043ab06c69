package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store cluster destroy} command: kill all nodes and delete their data. */
@Command(name = "destroy", header = "Kill all nodes and delete their data.")
final class ClusterDestroy extends LocalCommand {
    @Option(
            names = {"-y", "--yes"},
            order = 1,
            description = "Do not ask for confirmation.")
    boolean yes;

    ClusterDestroy(Context context) {
        super(context);
    }

    @Override
    int run(TerminalProgress progress) throws IOException {
        LocalCluster cluster = local.cluster(context.environment());
        if (!yes && !confirmed(cluster)) {
            context.err().println("store: nothing was deleted; enter y to confirm, or pass --yes");
            return ExitCode.NO;
        }
        cluster.destroy();
        if (cluster.layout().secure()) {
            LocalContext.remove(cluster.layout().directory(), context.environment());
        }
        if (local.json()) {
            context.println(new Json()
                    .object()
                    .field("destroyed", cluster.layout().directory().toString())
                    .endObject()
                    .take());
        } else {
            context.println("deleted " + cluster.layout().directory());
        }
        return ExitCode.OK;
    }

    private boolean confirmed(LocalCluster cluster) throws IOException {
        context.err()
                .print("Kill " + cluster.layout().size() + " nodes and delete all data in "
                        + cluster.layout().directory() + "? [y/N] ");
        context.err().flush();
        String line = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8)).readLine();
        return line != null
                && (line.strip().equalsIgnoreCase("y") || line.strip().equalsIgnoreCase("yes"));
    }
}
