package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.harness.Distribution;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every command in the manual on one cluster, as a new user would after cloning the project. */
@Timeout(1_200)
class PagesIT {
    private static final int BASE = StoreCommand.freeBasePort();
    /** The first node's port for Nacos' clients. Its gRPC port is 1000 higher. */
    private static final int NACOS = Ports.freeBlock(1_030);

    private static final String ENDPOINTS =
            "127.0.0.1:" + BASE + ",127.0.0.1:" + (BASE + 10) + ",127.0.0.1:" + (BASE + 20);

    @TempDir
    static Path shared;

    @TempDir
    Path directory;

    private static StoreCommand store(Path directory) {
        Distribution distribution = Distribution.find();
        Map<String, String> environment = new HashMap<>();
        environment.put("STORE_ENDPOINTS", ENDPOINTS);
        environment.put("STORE_LOCAL_DIR", shared.resolve("cluster").toString());
        environment.put("PATH", distribution.command().getParent() + File.pathSeparator + System.getenv("PATH"));
        return new StoreCommand(distribution, directory, environment);
    }

    @BeforeAll
    static void startTheCluster() {
        StoreCommand.Result started = store(shared)
                .shell("STORE_NODE_WARM_UP=false bin/store cluster start --base-port " + BASE + " --nacos-port "
                        + NACOS);
        assertThat(started.exitCode()).as(started.output()).isZero();
    }

    @AfterAll
    static void destroyTheCluster() {
        StoreCommand.Result destroyed = store(shared).run("cluster", "destroy", "--yes");
        assertThat(destroyed.exitCode()).as(destroyed.output()).isZero();
    }

    static Stream<String> pagesWithCommands() {
        Pattern chosen = Pattern.compile(System.getProperty("store.pages", ""));
        return Snippet.pages().stream()
                .filter(page -> chosen.matcher(page).find() && !commands(page).isEmpty());
    }

    private static List<Snippet> commands(String page) {
        return Snippet.of(page).stream()
                .filter(snippet -> snippet.notRun().isEmpty())
                .filter(snippet -> List.of("", "yaml").contains(snippet.language()))
                .map(snippet ->
                        snippet.at(BASE).withLines(text -> text.replace("127.0.0.1:8848", "127.0.0.1:" + NACOS)))
                .toList();
    }

    private static boolean isThere(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
    }

    @ParameterizedTest
    @MethodSource("pagesWithCommands")
    void everyCommandOfThePageDoesWhatItSays(String page) {
        assertThat(commands(page).stream().flatMap(snippet -> snippet.needs().stream()))
                .as("programs that the page needs on the PATH")
                .allMatch(PagesIT::isThere);
        new PageScript(commands(page)).run(store(directory));
    }

    @Test
    void theExamplesInJavaRun() throws Exception {
        try (StoreClient client = StoreClient.connect(ENDPOINTS)) {
            JavaClientExamples.run(client, ENDPOINTS);
            ServiceExamples.run(client, directory);
            ConfigurationExamples.run(ENDPOINTS, directory);
            LockExamples.run(client);
        }
    }

    @Test
    void theTourCanBeTakenAgain() {
        for (int time = 0; time < 2; time++) {
            StoreCommand.Result tour = store(directory).run("demo", "--timeout", "60s");

            assertThat(tour.exitCode()).as(tour.output()).isZero();
            assertThat(tour.output())
                    .contains("3 x payments-1 charged a fee of 2.9 %")
                    .contains("no heartbeat for 3 s: CRITICAL")
                    .contains("canary:   payments-1 2.4 %, payments-3 1.9 %")
                    .contains("promoted: payments-1 1.9 %, payments-3 1.9 %")
                    .contains("rejected (LOCK_NOT_HELD)");
        }
    }
}
