package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when {@code bin/store} builds a source tree, which has no {@code .git} and a space in its path. A fake {@code mvn}
 * copies the sources into the jars, and a fake {@code java} prints its jar.
 */
class CheckoutBuildTest {
    private static final String MAVEN = """
            echo "mvn $*" >>calls
            case $* in *kubernetes*) modules=store-kubernetes ;; *) modules='store-server store-cli' ;; esac
            for module in $modules; do
              rm -rf $module/target/dist && mkdir -p $module/target/dist/lib
              cat store-api/src/main/* >$module/target/dist/lib/$module-1.jar
              eval "${MIDWAY:-}"
              bash bin/build --record $module "${STARTED:-$(date -u +%FT%TZ)}"
            done
            """;
    private static final String JAVA = """
            [[ $* != *.Training* ]] || { echo training >>calls; exit; }
            while [ "$1" != -cp ]; do shift; done
            eval "${WHILE_RUNNING:-}"
            echo "runs $(cat "${2%%:*}")"
            """;
    private static final String EDIT = "echo new >store-api/src/main/A";

    @TempDir
    Path root;

    @BeforeEach
    void unpack() throws Exception {
        Script.write(root.resolve("jdk/bin/java"), JAVA);
        Script.write(root.resolve("jdk/bin/javac"), "");
        Script.write(root.resolve("jdk/bin/mvn"), MAVEN);
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        Path bin = Files.createDirectories(root.resolve("my sources/bin"));
        Files.copy(Path.of("../../bin/store"), bin.resolve("store"));
        Files.copy(Path.of("../../bin/build"), bin.resolve("build"));
        shell("""
                mkdir -p store-api/src/main store-server store-cli
                echo old >store-api/src/main/A
                touch store-api/src/main/B pom.xml store-{api,server,cli}/pom.xml
                """);
    }

    private String shell(String commands) throws Exception {
        Path script = root.resolve("commands");
        Script.write(script, "set -e; PATH=$JAVA_HOME/bin:$PATH; cd \"$JAVA_HOME/../my sources\"\n" + commands);
        Result result =
                Script.run(script, Map.of("JAVA_HOME", root.resolve("jdk").toString()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void twoFirstCommandsBuildOnceAndLeaveOutTheSync() throws Exception {
        assertThat(shell("bin/store get k & bin/store get k; wait $!")).containsOnlyOnce("building on first use");
        assertThat(shell("cat calls")).containsOnlyOnce("mvn").contains("-pl store-server/node,store-cli -am");
        assertThat(shell("bin/store kubernetes sync; cat calls")).contains("runs old", "-pl store-kubernetes -am");
    }

    @Test
    void helpDoesNotRebuild() throws Exception {
        assertThat(shell("mvn package; " + EDIT + "; bin/store cluster restart --help; bin/build --help"))
                .contains("outdated", "runs old", "usage");
    }

    @Test
    void theLauncherCanBeStartedWithSh() throws Exception {
        assertThat(shell("mvn package; sh bin/store get k")).isEqualTo("runs old\n");
    }

    @Test
    void noClusterStartWaitsForTraining() throws Exception {
        assertThat(shell("bin/store cluster start; bin/store cluster start; bin/store cluster restart 1; cat calls"))
                .contains("runs old")
                .doesNotContain("training");
        assertThat(shell("bin/store server prepare; cat calls")).contains("training");
    }

    @Test
    void aMavenBuildStaysCurrentUntilTheContentOfASourceChanges() throws Exception {
        assertThat(shell("mvn package; bin/store get k; touch pom.xml README.md; bin/store get k"))
                .isEqualTo("runs old\nruns old\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EDIT + "; touch -t 200101010000 store-api/src/main/A",
                "rm store-api/src/main/B",
                "echo 2 >pom.xml"
            })
    void afterAChangeAClientWarnsAndAServerRebuilds(String change) throws Exception {
        shell("bin/store get k");

        assertThat(shell(change + "; bin/store get k >/dev/null")).contains("outdated", "bin/build store-cli");
        assertThat(shell("bin/store server; bin/store get k"))
                .containsOnlyOnce("rebuilding")
                .doesNotContain("outdated");
    }

    @Test
    void anInterruptedBuildIsRepeatedFromScratchAndLeavesThePreviousOneUsable() throws Exception {
        shell("mvn package; " + EDIT + "; ! MIDWAY='touch $module/target/partial; kill -9 $$' bin/store server");

        assertThat(shell("bin/store get k")).contains("outdated", "runs old");
        assertThat(shell("bin/store server; ls store-server/target"))
                .contains("runs new")
                .doesNotContain("partial");
    }

    @Test
    void aChangeDuringABuildIsNoticed() throws Exception {
        assertThat(shell("STARTED=2001-01-01T00:00:00Z MIDWAY='" + EDIT + "' mvn package; bin/store server"))
                .contains("rebuilding", "runs new");
    }

    @Test
    void aServerThatCannotBeRebuiltWarns() throws Exception {
        assertThat(shell("mvn package; rm ../jdk/bin/javac; " + EDIT + "; bin/store server"))
                .contains("outdated", "has no javac", "runs old");
    }

    @Test
    void aRunningNodeKeepsItsJarsAndUnusedBuildsAreDeleted() throws Exception {
        assertThat(
                        shell(
                                "WHILE_RUNNING='for n in 1 2; do echo $n >store-api/src/main/A; mvn package; done' bin/store server"))
                .contains("runs old");
        assertThat(shell("mvn package; cat target/builds/store-server-*/lib/*")).isEqualTo("2\n");
    }

    @Test
    void aToolWarnsAboutChangedSources() throws Exception {
        assertThat(shell("""
                mkdir -p bench/target/dist/lib store-dist/target/store/lib
                touch bench/target/dist/lib/bench-1.jar store-dist/target/store/lib/build-id
                bin/build --check bench
                """)).isEmpty();
        assertThat(shell("touch -t 200101010000 bench/target/dist/lib/*; bin/build --check bench"))
                .contains("outdated");
    }

    @Test
    void aToolNeedsACurrentInstallationButNoRebuildOfItsOwn() throws Exception {
        shell("""
                mkdir -p bench/target/dist/lib store-dist/target/store/lib store-server/src/main
                touch bench/target/dist/lib/bench-1.jar store-dist/target/store/lib/build-id
                """);

        for (String source : List.of("store-server/src/main/A", "bin/store")) {
            String edit =
                    "until [ %1$s -nt store-dist/target/store/lib/build-id ]; do echo >>%1$s; done".formatted(source);
            assertThat(shell(edit + "; bin/build --check bench")).contains("outdated");
            assertThat(shell("touch store-dist/target/store/lib/build-id; bin/build --check bench"))
                    .isEmpty();
        }
    }
}
