package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code config apply} where the shared node does not do: with a huge source, with access control, and on three nodes. */
class ApplyOnOtherClustersIT {
    @TempDir
    Path home;

    @TempDir
    Path directory;

    @Test
    void aSourceThatIsTooLargeForAMemberBreaksNoReference() throws IOException {
        write("sh/db.yaml", "a: 1");
        write("pay/app.yaml", "x: ${sh/db.yaml:a}");
        try (Cluster one = Cluster.start(1, Map.of())) {
            InProcessCommand command = commandFor(one);
            String apply = "config apply " + directory + " --yes --prune";
            command.succeed(apply);
            for (int i = 0; i < 80; i++) {
                write("big/e" + i, "x".repeat(900_000));
            }
            Files.delete(directory.resolve("sh/db.yaml"));
            assertThat(command.run(apply).output())
                    .contains("only when each step is written", "would break references");
            write("sh/db.yaml", "b: 1");
            assertThat(command.run("config import " + directory).output()).contains("would break references");
            assertThat(command.succeed("config get pay/app.yaml --resolve")).contains("x: 1");
            command.succeed(apply + " --force");
        }
    }

    @Test
    void aSourceThatIsTooLargeForAMemberIsAppliedInRounds() throws IOException {
        write("sh/old.yaml", "a: 1");
        try (Cluster one = Cluster.start(1, Map.of())) {
            InProcessCommand command = commandFor(one);
            String apply = "config apply " + directory + " --yes --prune --layout groups";
            command.succeed(apply);
            Files.move(directory.resolve("sh/old.yaml"), directory.resolve("sh/db.yaml"));
            write("a/app.yaml", "x: ${sh/db.yaml:a}");
            write(".schemas/sh.json", "{\"required\": [\"b\"]}");
            for (int i = 0; i < 80; i++) {
                write("big/e" + i, "x".repeat(900_000));
            }
            long revision = one.revision();
            assertThat(command.run(apply).exitCode()).isEqualTo(5);
            assertThat(one.revision()).isEqualTo(revision);

            write(".schemas/sh.json", "{\"required\": [\"a\"]}");
            assertThat(command.succeed(apply)).contains("83 to create, 0 to update, 1 to delete, 0 unchanged");
            assertThat(command.succeed("config get a/app.yaml --resolve")).contains("x: 1");

            // The few changes of a large source are one plan, in which a schema, its content and their user change
            // together.
            write(".schemas/sh.json", "{\"required\": [\"b\"]}");
            write("sh/db.yaml", "b: 2");
            write("a/app.yaml", "x: ${sh/db.yaml:b}");
            Files.delete(directory.resolve("big/e0"));
            assertThat(command.succeed(apply))
                    .contains("0 to create, 3 to update, 1 to delete, 79 unchanged")
                    .doesNotContain("warning");
            assertThat(command.succeed("config compare default default")).contains("0 differences, 81 equal");
        }
    }

    @Test
    void theRequesterIsToldOfTheApproversGroupsAndOfARequestThatARevertLeavesOpen() throws IOException {
        write("sh/db.yaml", "a: 1");
        write("pay/app.yaml", "x: ${sh/db.yaml:a}");
        try (Cluster one = Cluster.start(1, Map.of())) {
            InProcessCommand command = commandFor(one);
            String token = JsonParser.parseString(command.succeed("token create ci --role administrator -o json"))
                    .getAsJsonObject()
                    .get("token")
                    .getAsString();
            String apply = "config apply " + directory + " --yes --token " + token;
            command.succeed(apply);
            command.succeed("config approval require pay");
            write("sh/db.yaml", "b: 1");
            write("pay/app.yaml", "x: ${sh/db.yaml:b}");
            assertThat(command.succeed(apply)).contains("request 1 changes the groups pay, sh");
            assertThat(command.succeed(apply)).doesNotContain("still open");
            write("sh/db.yaml", "a: 1");
            write("pay/app.yaml", "x: ${sh/db.yaml:a}");
            assertThat(command.succeed(apply)).contains("nothing to change", "request 1 (", "is still open");
        }
    }

    @Test
    void everyVersionCanBeAbbreviated() {
        try (Cluster one = Cluster.start(1, Map.of())) {
            InProcessCommand command = commandFor(one);
            command.succeed("config publish pay/a one");
            command.succeed("config publish pay/a two --expect ..1");
            assertThat(command.run("config publish pay/a three --expect ..1").exitCode())
                    .isEqualTo(5);
            assertThat(command.succeed("config diff pay/a ..1 ..2")).contains("-one", "+two");
            command.succeed("config history pay/a --before ..2");
            command.succeed("config rollback pay/a ..1 --expect ..2");
            command.succeed("config delete pay/a --expect ..3");
        }
    }

    @Test
    @Tag("long")
    void fiveThousandEntriesAreWrittenOnce() throws IOException {
        for (int i = 0; i < 5000; i++) {
            write("g" + i % 50 + "/e" + i + ".yaml", "id: " + i + "\ntext: " + "x".repeat(1000) + "\n");
        }
        try (Cluster three = Cluster.start(3, Map.of())) {
            InProcessCommand command = commandFor(three);
            long start = System.nanoTime();
            assertThat(command.succeed("config apply " + directory + " --yes")).contains("store: applied 5000 of 5000");
            System.out.println("5,000 entries applied in " + Duration.ofNanos(System.nanoTime() - start));

            long revision = three.revision();
            assertThat(command.succeed("config apply " + directory + " --yes"))
                    .contains("nothing to change, 5000 unchanged");
            assertThat(three.revision()).isEqualTo(revision);
        }
    }

    private InProcessCommand commandFor(Cluster cluster) {
        return new InProcessCommand(
                home, Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));
    }

    private void write(String path, String content) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        Files.writeString(directory.resolve(path), content);
    }
}
