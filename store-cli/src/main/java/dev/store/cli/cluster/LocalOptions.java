package dev.store.cli.cluster;

import dev.store.cli.command.Format;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all {@code store cluster} commands share. */
final class LocalOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            order = 100,
            description = {
                "Directory of the cluster. Default: $$STORE_LOCAL_DIR, else store/cluster in $$XDG_DATA_HOME or",
                "~/.local/share."
            })
    @Nullable
    Path dir;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "text",
            order = 103,
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    Format output = Format.text;

    boolean json() {
        return output == Format.json;
    }

    Path directory(Map<String, String> environment) {
        return ClusterDirectory.of(dir, environment);
    }

    LocalCluster cluster(Map<String, String> environment) throws IOException {
        Path directory = directory(environment);
        Optional<LocalRegions> regions = LocalRegions.read(directory);
        if (regions.isPresent()) {
            throw new LocalFailure(
                    "NO_CLUSTER",
                    directory + " has several regions",
                    "Name one of them, as in --dir "
                            + directory.resolve(regions.get().names().get(0)) + ".",
                    ExitCode.NO);
        }
        return LocalCluster.existing(directory, launcher(environment));
    }

    /** The one cluster in the directory, or those of its regions. */
    List<LocalCluster> clusters(Map<String, String> environment) throws IOException {
        Optional<LocalRegions> regions = LocalRegions.read(directory(environment));
        return regions.isPresent() ? regions.get().clusters(launcher(environment)) : List.of(cluster(environment));
    }

    /** Returns the command that starts a server. bin/store passes its own path in STORE_LAUNCHER. */
    static List<String> launcher(Map<String, String> environment) {
        String launcher = environment.getOrDefault("STORE_LAUNCHER", "");
        if (launcher.isBlank()) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "cannot start a node: STORE_LAUNCHER is not set",
                    "Run this command through bin/store.",
                    ExitCode.FAILED);
        }
        return List.of(launcher, "server");
    }
}
