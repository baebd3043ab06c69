package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.command.ExitCode;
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
    int run(Screen screen) throws IOException {
        LocalCluster cluster = local.cluster(context.environment());
        if (!yes && !confirmed(cluster)) {
            context.err().println("store: nothing was deleted; enter y to confirm, or pass --yes");
            return ExitCode.NO;
        }
        cluster.destroy();
        if (cluster.plan().secure()) {
            LocalContext.forget(cluster.plan().folder(), context.environment());
        }
        if (local.json()) {
            context.println(new Json()
                    .object()
                    .field("destroyed", cluster.plan().folder().toString())
                    .endObject()
                    .take());
        } else {
            context.println("deleted " + cluster.plan().folder());
        }
        return ExitCode.OK;
    }

    private boolean confirmed(LocalCluster cluster) throws IOException {
        context.err()
                .print("Kill " + cluster.plan().size() + " nodes and delete all data in "
                        + cluster.plan().folder() + "? [y/N] ");
        context.err().flush();
        String line = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8)).readLine();
        return line != null
                && (line.strip().equalsIgnoreCase("y") || line.strip().equalsIgnoreCase("yes"));
    }
}
