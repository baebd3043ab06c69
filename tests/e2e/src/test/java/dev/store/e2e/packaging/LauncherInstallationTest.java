package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how {@code bin/store} finds its jars and class archives, with a fake {@code java} that prints its arguments.
 */
class LauncherInstallationTest {
    private static final String JAVA = """
            for argument; do
              case $argument in -XX:AOTCacheOutput=*) cat "${STORE_HOME}/lib/build-id" >"${argument#*=}"; echo trained; exit ;; esac
              case $argument in -XX:AOTCache=*) echo "archive of $(cat "${argument#*=}")" ;; esac
            done
            printf '%s\\n' "$@"
            """;

    private final Map<String, String> environment = new HashMap<>();
    private Path root = Path.of("");
    private Path home = Path.of("");

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        Script.write(root.resolve("jdk/bin/java"), JAVA);
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        environment.put("JAVA_HOME", root.resolve("jdk").toString());
        home = install("store one", "1.0");
    }

    private Path install(String name, String version) throws IOException {
        Path installation = copyLauncher(name);
        for (String part : List.of("server", "cli")) {
            createJar(installation.resolve("lib/" + part + "/store-" + part + "-" + version + ".jar"));
        }
        Files.writeString(installation.resolve("lib/build-id"), version);
        return installation;
    }

    private Path copyLauncher(String name) throws IOException {
        Path bin = Files.createDirectories(root.resolve(name).resolve("bin"));
        Files.copy(Path.of("../..", "bin", "store"), bin.resolve("store"));
        return root.resolve(name);
    }

    private static void createJar(Path jar) throws IOException {
        Files.createDirectories(jar.getParent());
        Files.setLastModifiedTime(Files.createFile(jar), FileTime.fromMillis(0));
    }

    private Result run(Path installation, String... arguments) throws Exception {
        environment.put("STORE_HOME", installation.toString());
        return Script.run(installation.resolve("bin/store"), environment, arguments);
    }

    private static void assertRefused(Result result, String... message) {
        assertThat(result.output()).contains(message).doesNotContain("dev.store.");
        assertThat(result.exitCode()).isEqualTo(126);
    }

    @Test
    void aRelativeLinkFindsAnInstallationWithSpacesInItsPath() throws Exception {
        Path link = Files.createSymbolicLink(root.resolve("store"), Path.of("store one/bin/store"));

        assertThat(Script.run(link, environment, "server").output().lines())
                .contains(home + "/lib/server/store-server-1.0.jar", "dev.store.server.ServerMain");
        assertThat(Script.run(link, environment, "watch", "a key").output().lines())
                .contains(home + "/lib/cli/store-cli-1.0.jar:" + home + "/lib/cli-streams/*", "a key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_392", "17.0.15", "24"})
    void anOldJavaIsRefused(String version) throws Exception {
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");

        assertRefused(run(home, "server"), "(expected: >= 25)", "set JAVA_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "STORE_SERVER_JVM_OPTS"})
    void aFlagThatJavaRefusesIsNamedWithItsVariable(String variable) throws Exception {
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put(variable, "-XX:+UseConcMarkSweepGC");

        assertRefused(run(home, "server"), "correct or remove", variable + "=-XX:+UseConcMarkSweepGC");
    }

    @Test
    void aVersionUnpackedOverAnotherIsRefused() throws Exception {
        createJar(home.resolve("lib/server/store-server-2.0.jar"));

        assertRefused(run(home, "server"), "store-server-1.0.jar store-server-2.0.jar", "into an empty directory");
    }

    @Test
    void aLauncherWithoutItsInstallationIsRefused() throws Exception {
        assertRefused(run(copyLauncher("copy"), "get", "k"), "link to bin/store instead of copying it");
    }

    @Test
    void aPathThatCannotBeOnAClassPathIsRefused() throws Exception {
        assertRefused(run(install("a:b", "1.0"), "get", "k"), "a path without a colon");
    }

    @Test
    void twoInstallationsShareACacheButNotTheirArchives() throws Exception {
        environment.put("STORE_CACHE_DIR", root.resolve("cache").toString());
        Path other = install("store two", "2.0");

        assertThat(run(home, "server", "prepare").output()).contains("preparing");
        assertThat(run(other, "server", "prepare").output()).contains("preparing");
        assertThat(run(home, "server", "prepare").output()).isEmpty();

        assertThat(run(home, "server").output()).contains("archive of 1.0", "AOTCache=" + root + "/cache/");
        assertThat(run(other, "server").output()).contains("archive of 2.0");
    }

    @Test
    void theArchivesOfARemovedInstallationAreDeleted() throws Exception {
        Path cache = root.resolve("cache");
        environment.put("STORE_CACHE_DIR", cache.toString());
        run(home, "server", "prepare");

        run(Files.move(home, root.resolve("moved")), "server", "prepare");

        assertThat(cache.toFile().list()).singleElement().asString().endsWith("moved");
    }

    @Test
    void anotherBuildWithTheSameFileTimesGetsANewArchive() throws Exception {
        assertThat(run(home, "get", "k").output()).contains("archive of 1.0");

        Files.writeString(home.resolve("lib/build-id"), "patched");

        assertThat(run(home, "get", "k").output()).contains("archive of patched");
    }

    @Test
    void aCacheThatOthersCanWriteToIsNotUsed() throws Exception {
        Path cache = root.resolve("cache");
        environment.put("STORE_CACHE_DIR", cache.toString());
        run(home, "get", "k");
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(run(home, "get", "k").output())
                .contains("others can write to it", "Set STORE_CACHE_DIR", "dev.store.cli.Store")
                .doesNotContain("AOTCache");
    }

    @Test
    void withoutTrainingOnlyAPreparedArchiveIsUsed() throws Exception {
        environment.put("STORE_TRAINING", "off");
        assertThat(run(home, "server").output()).contains("ServerMain").doesNotContain("archive of");

        run(home, "server", "prepare");
        assertThat(run(home, "server").output()).contains("archive of 1.0");

        environment.put("STORE_TRAINING", "no");
        assertRefused(run(home, "server"), "STORE_TRAINING is no (expected: on or off)");
    }

    @Test
    void theHeapCanBeAShareOfTheMemoryLimit() throws Exception {
        environment.put("STORE_HEAP_PERCENT", "60");
        assertThat(run(home, "server").output())
                .contains("-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError")
                .doesNotContain("-Xmx", "-Xms");

        environment.put("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=30");
        assertThat(run(home, "server").output()).contains("ServerMain").doesNotContain("RAMPercentage");

        environment.put("STORE_HEAP_PERCENT", "60%");
        assertRefused(run(home, "server"), "60% (expected: a whole number from 10 to 90)");
    }

    @Test
    void theHeapOfTheSyncCanFollowTheMemoryLimit() throws Exception {
        createJar(home.resolve("lib/kubernetes/store-kubernetes-1.0.jar"));
        assertThat(run(home, "kubernetes", "sync").output()).contains("-Xmx112m");

        environment.put("STORE_HEAP_PERCENT", "50");
        assertThat(run(home, "kubernetes", "sync").output())
                .contains("-XX:MaxRAMPercentage=50")
                .doesNotContain("-Xmx");
    }
}
