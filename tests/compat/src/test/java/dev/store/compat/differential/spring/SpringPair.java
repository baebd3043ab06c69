package dev.store.compat.differential.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.Release;
import dev.store.harness.Cluster;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A Store node and a real Config Server on a local git repository, which get the same files. */
final class SpringPair implements AutoCloseable {
    /** The Config Server's default label, which is Store's group {@code spring}. */
    static final String MAIN = "main";

    private final Cluster cluster = Cluster.start(1, Map.of());
    private final StoreClient client = StoreClient.builder()
            .endpoints(cluster.endpoints())
            .timeout(Duration.ofMinutes(1))
            .build();
    private final Path git = cluster.directory().resolve("repository");
    private final int port = Ports.free();
    private @Nullable PeerProcess server;

    /** Starts the Config Server, with these files on its default branch. */
    void start(Map<String, String> files) {
        git("", "init", "--quiet", "--initial-branch=" + MAIN, git.toString());
        add(List.of(Repository.of(MAIN, files)));
        git("", "-C", git.toString(), "reset", "--quiet", "--hard");
        List<String> command = PeerProcess.java(
                "config-server",
                "peer.ConfigServer",
                List.of(
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--spring.cloud.config.server.git.uri=" + git.toUri(),
                        "--spring.web.error.include-message=always",
                        "--logging.level.org.springframework.cloud=error",
                        "--logging.level.org.apache.catalina=off"));
        server = PeerProcess.start(command, Map.of(), directory().resolve("config-server.log"))
                .awaitReady(() -> ConfigResponse.isServed(realUrl() + "/application/default"));
    }

    Path directory() {
        return cluster.directory();
    }

    String endpoints() {
        return cluster.endpoints();
    }

    String realUrl() {
        return "http://127.0.0.1:" + port;
    }

    String storeUrl() {
        return "http://" + cluster.endpoints() + "/spring";
    }

    /** Commits each repository as a new branch, and publishes it as a group. */
    void add(List<Repository> repositories) {
        StringBuilder commits = new StringBuilder();
        for (Repository repository : repositories) {
            commits.append("commit refs/heads/" + repository.label() + "\ncommitter test <> 0 +0000\ndata 0\n");
            List<Draft> drafts = new ArrayList<>();
            String group = repository.label().equals(MAIN) ? "spring" : repository.label();
            repository.files().forEach((name, content) -> {
                commits.append("M 644 inline " + name + "\ndata " + content.getBytes(UTF_8).length + "\n")
                        .append(content + "\n");
                if (!name.contains("/")) {
                    drafts.add(Draft.of(group + "/" + name, content).as(format(name)));
                }
            });
            client.config()
                    .allowing(Harm.BROKEN_REFERENCES, Harm.EMPTY_CONTENT)
                    .publish(Release.of(drafts.toArray(Draft[]::new)))
                    .join();
        }
        git(commits.toString(), "-C", git.toString(), "fast-import", "--quiet");
    }

    private static ConfigFormat format(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "yml", "yaml" -> ConfigFormat.YAML;
            case "properties" -> ConfigFormat.PROPERTIES;
            case "json" -> ConfigFormat.JSON;
            case "toml" -> ConfigFormat.TOML;
            default -> ConfigFormat.TEXT;
        };
    }

    private static void git(String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue())
                    .as("%s: %s", command, output)
                    .isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try (cluster;
                client) {
            if (server != null) {
                server.close();
            }
        }
    }
}
