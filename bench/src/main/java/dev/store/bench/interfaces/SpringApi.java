package dev.store.bench.interfaces;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.bench.cluster.LocalCluster;
import dev.store.harness.ExternalCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Spring Cloud Config's API, beside one Config Server on a local git repository. Each application has about 5 KiB of YAML. */
final class SpringApi implements Api {
    private final LocalCluster store;
    private final Path repository;
    private final List<Target> targets;

    SpringApi(Testbed testbed) {
        store = testbed.startStore();
        repository = store.directory().resolve("repository");
        git("init", "--initial-branch=main", repository.toString());
        git("-C", repository.toString(), "commit", "--allow-empty", "-m", "start");
        Testbed.JavaServer server = new Testbed.JavaServer(
                "config-server",
                "peer.ConfigServer",
                "application/default",
                List.of(
                        "--spring.cloud.config.server.git.uri=" + repository.toUri(),
                        "--logging.level.org.springframework.cloud=error"));
        targets = List.of(
                Target.http("Store", store.endpoints(), store.pids(), "/spring/", Map.of()),
                testbed.start(server, store.directory(), "/", Map.of()));
    }

    @Override
    public List<Target> targets() {
        return targets;
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        Map<String, String> files = new TreeMap<>(Map.of("application.yml", DataSet.yaml(-1, 5)));
        for (int i = before.services(); i < data.services(); i++) {
            files.put("service-" + i + ".yml", DataSet.yaml(i, 15));
            files.put("service-" + i + "-prod.yml", DataSet.yaml(-i, 3));
        }
        try (StoreClient client = StoreClient.builder()
                .endpoints(store.endpoints())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                Files.writeString(repository.resolve(file.getKey()), file.getValue());
                client.config()
                        .publish(Draft.of("spring/" + file.getKey(), file.getValue())
                                .as(ConfigFormat.YAML))
                        .join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        git("-C", repository.toString(), "add", ".");
        git("-C", repository.toString(), "commit", "-m", "more");
    }

    private void git(String... arguments) {
        List<String> program = List.of(
                "git", "-c", "user.name=bench", "-c", "user.email=bench@example.invalid", "-c", "commit.gpgsign=false");
        try (ExternalCommand git = new ExternalCommand(program, repository.resolveSibling("."), Map.of())) {
            ExternalCommand.Result result = git.run(arguments);
            if (result.exitCode() != 0) {
                throw new IllegalStateException(result.output());
            }
        }
    }
}
