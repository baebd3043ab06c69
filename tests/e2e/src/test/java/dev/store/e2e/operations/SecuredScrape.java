package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Follows docs/operations/monitoring.md to let a real Prometheus, with the shipped configuration, scrape a secured cluster. */
final class SecuredScrape {
    private static final Path HOME = Distribution.find().home();
    private static final String BLOCK_START = "```\nstore role add prometheus";

    private SecuredScrape() {}

    /**
     * Checks that all three members are scraped and that a service is discovered. Does nothing without Prometheus.
     *
     * @param store a command line that administers the cluster
     * @param directory the directory in which it runs, with the cluster in {@code cluster}
     */
    static void check(StoreCommand store, Path directory, int basePort) throws IOException {
        List<String> program =
                ExternalCommand.find("prometheus").limit(1).map(Path::toString).toList();
        if (program.isEmpty()) {
            return;
        }
        StoreCommand.Result granted = store.shell("set -e; store() { bin/store \"$@\"; }\n" + documentedCommands()
                + "store service register scraped 127.0.0.1:" + basePort);
        assertThat(granted.exitCode()).as(granted.output()).isZero();
        configure(directory, basePort);

        String address = "127.0.0.1:" + StoreCommand.freeBasePort();
        try (ExternalCommand prometheus = new ExternalCommand(program, directory, Map.of())) {
            prometheus
                    .start(
                            "--config.file=prometheus.yml",
                            "--storage.tsdb.path=tsdb",
                            "--web.listen-address=" + address)
                    .awaitPrinted("Server is ready to receive web requests");
            for (String query : List.of("count(store_ready) == 3", "up{service=\"scraped\"}")) {
                Await.until(
                        Await.TIMEOUT,
                        "a result for " + query,
                        () -> store.shell("promtool query instant http://" + address + " '" + query + "'")
                                .output()
                                .contains("=>"));
            }
        }
    }

    private static String documentedCommands() throws IOException {
        String page = Files.readString(HOME.resolve("docs/operations/monitoring.md"));
        assertThat(page).contains(BLOCK_START);
        int from = page.indexOf(BLOCK_START) + "```\n".length();
        return page.substring(from, page.indexOf("```", from));
    }

    private static void configure(Path directory, int basePort) throws IOException {
        Path shipped = HOME.resolve("deploy/prometheus");
        String configuration =
                Files.readString(shipped.resolve("prometheus-secure.yml")).replace("15s", "1s");
        for (int offset : new int[] {0, 10, 20}) {
            configuration = configuration.replaceAll(":" + (7400 + offset) + "\\b", ":" + (basePort + offset));
        }
        Files.writeString(directory.resolve("prometheus.yml"), configuration);
        Files.copy(shipped.resolve("alerts.yml"), directory.resolve("alerts.yml"));
        Files.copy(directory.resolve("cluster/certificates/ca.pem"), directory.resolve("ca.pem"));
    }
}
