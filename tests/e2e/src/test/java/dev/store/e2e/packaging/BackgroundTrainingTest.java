package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code bin/store} creates a node's class archive in the background, with fakes of {@code java} and {@code sleep}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BackgroundTrainingTest {
    /** The training run reports to the pipe `began`, and takes its result from the pipe `result`. */
    private static final String JAVA = """
            for argument; do
              case $argument in
                -XX:AOTCacheOutput=*)
                  trap '' TERM
                  echo classes >"${argument#*=}"
                  echo "niceness=$(nice) socket=${NOTIFY_SOCKET:-none}" >began
                  read -r result <result
                  echo "$result"
                  exit ;;
                -XX:AOTCache=*) echo "uses the archive" ;;
              esac
            done
            [ -z "${SERVE:-}" ] || { echo serving >serving; read -r _ <stop; }
            """;

    /** Every process of a node inherits file descriptor 7, so the pipe `alive` ends when the last of them has exited. */
    private static final String STEPS = """
            set -em
            cd "$JAVA_HOME/.."
            PATH=$JAVA_HOME/bin:$PATH
            mkfifo alive began result serving stop clock
            exec 8<>clock
            start() {
              SERVE=1 NOTIFY_SOCKET=socket bash bin/store server 7>alive &
              node=$!
              exec 6<alive
              cat serving
            }
            pass_a_minute() { printf '\\n%.0s' {1..60} >&8; }
            stop() { echo >stop; wait "$node"; }
            await_all() { cat <&6; }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void install() throws IOException {
        Script.write(root.resolve("jdk/bin/java"), JAVA);
        Script.write(root.resolve("jdk/bin/sleep"), "read -r _ <clock\n");
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.copy(
                Path.of("../../bin/store"),
                Files.createDirectory(root.resolve("bin")).resolve("store"));
        Path jar = Files.createDirectories(root.resolve("lib/server")).resolve("store-server-1.jar");
        Files.setLastModifiedTime(Files.createFile(jar), FileTime.fromMillis(0));
    }

    private String shell(String commands) throws Exception {
        Path script = root.resolve("commands");
        Script.write(script, STEPS + commands);
        Result result =
                Script.run(script, Map.of("JAVA_HOME", root.resolve("jdk").toString()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void aNodeStartsWithoutAnArchiveAndTheNextStartHasOne() throws Exception {
        assertThat(shell("""
                        start; pass_a_minute; cat began; echo trained >result; stop; await_all
                        start; stop; await_all
                        """).lines()).containsSubsequence("serving", "niceness=19 socket=none", "uses the archive");
    }

    @Test
    void aNodeThatStopsEarlyLeavesNoTrainingRun() throws Exception {
        shell("start; stop; pass_a_minute; await_all");

        assertThat(root.resolve("lib/server")).isDirectoryNotContaining("glob:**/classes-*");
    }

    @Test
    void stoppingTheServiceKillsTheTrainingRunAndLeavesNoFiles() throws Exception {
        shell("start; pass_a_minute; cat began; kill -TERM -- -$node; await_all");

        assertThat(root.resolve("lib/server")).isDirectoryNotContaining("glob:**/classes-*");
    }

    @Test
    void prepareRepeatsAnAttemptThatFailedInTheBackground() throws Exception {
        assertThat(shell("""
                        start; pass_a_minute; cat began; echo failed >result; stop; await_all
                        bash bin/store server prepare &
                        cat began; echo trained >result; wait $!
                        bash bin/store server
                        """)).contains("uses the archive");
    }

    @Test
    void prepareReportsItsFailureAndCanBeRepeatedAtOnce() throws Exception {
        assertThat(shell("""
                        bash bin/store server prepare &
                        cat began; echo failed >result; wait $!
                        bash bin/store server prepare &
                        cat began; echo trained >result; wait $!
                        bash bin/store server
                        """)).containsOnlyOnce("no class archive was created").contains("uses the archive");
    }

    @Test
    void theNextTrainingRunDeletesTheFilesOfAKilledOne() throws Exception {
        Path left = Files.createDirectory(root.resolve("lib/server/classes-25.0.1.99999999.data"));

        shell("start; pass_a_minute; cat began; echo trained >result; stop; await_all");

        assertThat(left).doesNotExist();
    }
}
