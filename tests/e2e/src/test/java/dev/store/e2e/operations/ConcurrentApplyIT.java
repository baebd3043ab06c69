package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Cluster;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code config apply} and {@code promote} beside another writer. Each test has its own namespace. */
class ConcurrentApplyIT {
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final String PLAN_SHOWN = " to delete, ";
    private static final String FIRST_STEP_WRITTEN = "store: applied 256 of";

    @TempDir
    static Path home;

    private static Cluster cluster;

    @TempDir
    Path directory;

    private final String namespace = "n" + NAMESPACES.incrementAndGet();
    private final InProcessCommand store = new InProcessCommand(
            home, Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(home.resolve("schema.json"), "{\"title\": \"other\"}");
        cluster = Cluster.start(1, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void applyOneCommitAndCheckOutTheNext() throws IOException {
        write("pay/same.yaml", "a: 1");
        write("pay/changed.yaml", "a: 1");
        write(".schemas/pay.json", "{}");
        store.succeed(apply(""));
        write("pay/changed.yaml", "a: 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish pay/same.yaml 'a: 9'",
                "delete pay/same.yaml --yes",
                "delete pay/same.yaml --yes; purge pay/same.yaml --yes",
                "schema set pay SCHEMA",
                "schema delete pay"
            })
    void aChangeOfAnUnchangedItemStopsTheCommandBeforeItWrites(String other) {
        expect(5, apply(""), PLAN_SHOWN, other);

        assertThat(config("get pay/changed.yaml")).contains("a: 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish pay/new.yaml 1", "publish other/new 1", "schema set other SCHEMA"})
    void aNewItemStopsACommandThatWouldPruneIt(String other) {
        expect(5, apply("--prune"), PLAN_SHOWN, other);
    }

    @Test
    void thePromotionOfAnOlderCanaryVersionIsAChange() {
        config("gray start pay/same.yaml 'a: 9' --percent 5");

        expect(5, apply(""), PLAN_SHOWN, "gray promote pay/same.yaml");
    }

    @Test
    void aPromotionIsCheckedToo() {
        store.succeed("config apply " + directory + " --yes -n next-" + namespace);

        expect(
                5,
                "config promote next-" + namespace + " " + namespace + " --yes",
                PLAN_SHOWN,
                "publish pay/same.yaml 'a: 9'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish pay/same.yaml 'a: 9'",
                "publish many/e100 overwritten",
                "delete many/e100 --yes",
                "publish pay/new.yaml 1",
                "schema set pay SCHEMA"
            })
    void aChangeBetweenTwoStepsFailsTheCommand(String other) throws IOException {
        writeTwoSteps();

        assertThat(expect(4, apply("--prune"), FIRST_STEP_WRITTEN, other)).contains("another writer has changed");

        store.succeed(apply("--prune"));
        store.succeed(apply("--prune --dry-run"));
    }

    @Test
    void writesThatThePlanDoesNotCoverAreNoConflict() throws IOException {
        config("publish pay/extra.yaml 1");
        expect(0, apply(""), PLAN_SHOWN, "publish pay/extra.yaml 2; publish pay/new.yaml 1; schema set other SCHEMA");

        writeTwoSteps();
        expect(
                0,
                apply("--prune --group pay --group many"),
                FIRST_STEP_WRITTEN,
                "publish third/new 1; publish pay/synced.yaml 1 -l kubernetes-owner=a;"
                        + " gray start pay/tried.yaml 1 --percent 5");
    }

    /** Runs a command, and the {@code config} commands of another writer when it has printed a text. Returns its output. */
    private String expect(int exitCode, String command, String text, String others) {
        StoreCommand.Result result = store.runInterrupted(command, text, () -> {
            for (String other : others.split(";", -1)) {
                config(other.replace("SCHEMA", home.resolve("schema.json").toString()));
            }
        });
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private String apply(String options) {
        return "config apply " + directory + " --yes -n " + namespace + " " + options;
    }

    private String config(String command) {
        return store.succeed("config " + command + " -n " + namespace);
    }

    private void writeTwoSteps() throws IOException {
        for (int i = 100; i < 400; i++) {
            write("many/e" + i, "x");
        }
    }

    private void write(String path, String content) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        Files.writeString(directory.resolve(path), content);
    }
}
