package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
        Path directory = local.directory(context.environment());
        List<LocalCluster> clusters = local.clusters(context.environment());
        if (!yes
                && !confirmed(
                        clusters.stream()
                                .mapToInt(cluster -> cluster.layout().size())
                                .sum(),
                        directory)) {
            context.err().println("store: nothing was deleted; enter y to confirm, or pass --yes");
            return ExitCode.NO;
        }
        for (LocalCluster one : clusters) {
            one.destroy();
            if (one.layout().secure()) {
                LocalContext.remove(one.layout().directory(), context.environment());
            }
        }
        Optional<LocalRegions> regions = LocalRegions.read(directory);
        if (regions.isPresent()) {
            regions.get().forget(context.environment());
        }
        if (local.json()) {
            context.println(new Json()
                    .object()
                    .field("destroyed", directory.toString())
                    .endObject()
                    .take());
        } else {
            context.println("deleted " + directory);
        }
        return ExitCode.OK;
    }

    private boolean confirmed(int nodes, Path directory) throws IOException {
        context.err().print("Kill " + nodes + " nodes and delete all data in " + directory + "? [y/N] ");
        context.err().flush();
        String line = new BufferedReader(new InputStreamReader(context.in(), StandardCharsets.UTF_8)).readLine();
        return line != null
                && (line.strip().equalsIgnoreCase("y") || line.strip().equalsIgnoreCase("yes"));
    }
}
