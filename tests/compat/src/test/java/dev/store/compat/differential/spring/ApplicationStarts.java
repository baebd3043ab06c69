package dev.store.compat.differential.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Await;
import dev.store.harness.PeerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts a real Spring Boot application with each of three configuration sources: the real Config Server, Store's
 * Config Server endpoint, and Store's starter. All starts run in one separate JVM.
 */
final class ApplicationStarts {
    private static final Path STARTER = Path.of("../../clients/spring/target/classes");

    private final SpringPair pair;
    private final Path directory;
    private final List<String> imports;
    private final List<String> steps = new ArrayList<>();
    private final List<String> starts = new ArrayList<>();

    /** The active profiles and all properties of the application, or only the fact that it did not start. */
    record Result(String step, String real, String endpoint, String starter) {}

    ApplicationStarts(SpringPair pair) {
        this.pair = pair;
        this.directory = pair.directory().resolve("application");
        this.imports = List.of("configserver:" + pair.realUrl(), "configserver:" + pair.storeUrl(), "store:");
    }

    /** @param request {@code APPLICATION/PROFILES} */
    void add(String label, String request) {
        List<String> parts = List.of(request.split("/", -1));
        List<String> common = List.of(
                "--spring.main.banner-mode=off",
                "--spring.application.name=" + parts.get(0),
                parts.get(1).equals("default") ? "--no-profile" : "--spring.profiles.active=" + parts.get(1),
                "--spring.cloud.config.label=" + label,
                "--store.config.group=" + label,
                "--store.config.patience=1m",
                "--store.timeout=1m",
                "--store.endpoints=" + pair.endpoints());
        steps.add(label + " " + request);
        for (int way = 0; way < imports.size(); way++) {
            starts.add(String.join("\t", common) + "\t--spring.config.location=" + directory.resolve("way" + way) + "/"
                    + "\t--spring.cloud.config.enabled=" + !imports.get(way).equals("store:"));
        }
    }

    List<Result> run() throws IOException {
        for (int way = 0; way < imports.size(); way++) {
            // The application's own files, which the remote configuration overrides.
            Path own = Files.createDirectories(directory.resolve("way" + way));
            Files.writeString(
                    own.resolve("application.properties"), "level=local\nspring.config.import=" + imports.get(way));
            Files.writeString(own.resolve("application-prod.properties"), "level=local-prod");
        }
        Path input = Files.write(directory.resolve("starts.txt"), starts);
        Path output = directory.resolve("results.txt");
        List<String> command =
                PeerProcess.java("config-server", "peer.Application", List.of(input.toString(), output.toString()));
        int classPath = command.indexOf("-cp") + 1;
        assertThat(STARTER).as("the starter's classes").isDirectory();
        command.set(
                classPath,
                String.join(
                        File.pathSeparator,
                        command.get(classPath),
                        STARTER.toAbsolutePath().toString(),
                        System.getProperty("java.class.path")));
        try (PeerProcess process = PeerProcess.start(command, Map.of(), directory.resolve("application.log"))) {
            Await.until(Duration.ofMinutes(20), "the exit of the applications", () -> !process.isAlive());
            assertThat(output).as(process.logTail()).exists();
        }
        List<String> lines = Files.readAllLines(output).stream()
                .map(ApplicationStarts::withoutImport)
                .toList();
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            results.add(new Result(steps.get(i), lines.get(3 * i), lines.get(3 * i + 1), lines.get(3 * i + 2)));
        }
        return results;
    }

    private static String withoutImport(String line) {
        JsonObject properties = JsonParser.parseString(line).getAsJsonObject();
        properties.remove("spring.config.import");
        return properties.toString();
    }
}
