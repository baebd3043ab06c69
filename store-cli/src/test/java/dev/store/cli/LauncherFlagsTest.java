package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the JVM flags that {@code bin/store} chooses, with a fake {@code java} that prints its arguments. */
class LauncherFlagsTest {
    private static final String SERIAL = "-XX:+UseSerialGC";
    private static final String YOUNG = "-XX:MaxNewSize=40m";
    private static final String G1 = "-XX:+UseG1GC";
    private static final String EARLY_COMPILATION = "-XX:CompileCommand=CompileThresholdScaling,dev.store.*::*,0.1";
    private static final String NO_CALL_PROFILE = "-XX:-C1ProfileCalls";

    @TempDir
    Path home;

    @BeforeEach
    void install() throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        Files.copy(Path.of("..", "bin", "store"), bin.resolve("store"));
        Files.writeString(bin.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.setPosixFilePermissions(bin.resolve("java"), PosixFilePermissions.fromString("rwx------"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        for (String part : List.of("server", "cli")) {
            Path lib = Files.createDirectories(home.resolve("lib").resolve(part));
            Files.createFile(lib.resolve("store-" + part + "-1.jar"));
        }
    }

    private List<String> flags(Map<String, String> environment, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("bash", home.resolve("bin/store").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(environment);
        builder.environment().put("JAVA_HOME", home.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    @Test
    void theDefaultsApplyWhenTheEnvironmentChoosesNothing() throws Exception {
        Map<String, String> unrelated = Map.of("JAVA_TOOL_OPTIONS", "-Dx=-Xmx1g -XX:+UseGCOverheadLimit");

        assertThat(flags(Map.of(), "server")).contains(SERIAL, "-Xms184m", YOUNG, "-Xmx512m");
        assertThat(flags(unrelated, "server")).contains(SERIAL, "-Xms184m", YOUNG, "-Xmx512m");
        assertThat(flags(unrelated, "get", "k")).contains(SERIAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void aCollectorInTheEnvironmentReplacesTheDefault(String variable) throws Exception {
        Map<String, String> environment = Map.of(variable, "-Da=b\n'-XX:+UseG1GC'");

        assertThat(flags(environment, "server")).contains("-Xmx512m").doesNotContain(SERIAL, YOUNG);
        assertThat(flags(environment, "get", "k"))
                .contains("dev.store.cli.Store")
                .doesNotContain(SERIAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx128m", "-Xms1g", "-XX:MaxRAMPercentage=60", "-XX:MaxHeapSize=2g"})
    void aHeapSizeInTheEnvironmentReplacesTheDefault(String flag) throws Exception {
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", flag), "server"))
                .contains(SERIAL, "-XX:MaxDirectMemorySize=256m", "-XX:+ExitOnOutOfMemoryError")
                .doesNotContain("-Xms184m", "-Xmx512m");
    }

    @Test
    void aHeapGetsACollectorAndBuffersThatSuitIt() throws Exception {
        // Only a real JVM can compute the size of the heap.
        Files.writeString(
                home.resolve("bin/java"),
                "case \"$*\" in *PrintFlagsFinal*) exec '" + System.getProperty("java.home")
                        + "/bin/java' \"$@\" ;; esac\n",
                StandardOpenOption.APPEND);
        String buffers = "-XX:MaxDirectMemorySize=704m";

        assertThat(flags(Map.of("STORE_HEAP_PERCENT", "75", "JAVA_TOOL_OPTIONS", "-XX:MaxRAM=1g"), "server"))
                .contains(SERIAL)
                .anyMatch(line -> line.contains("no room for G1"));
        assertThat(flags(Map.of("STORE_HEAP_PERCENT", "50", "JAVA_TOOL_OPTIONS", "-XX:MaxRAM=8g"), "server"))
                .contains(G1, buffers)
                .doesNotContain(SERIAL, YOUNG, "-Xmn40m");
        assertThat(flags(Map.of("STORE_HEAP_PERCENT", "50", "JAVA_TOOL_OPTIONS", "-XX:MaxRAM=1g"), "server"))
                .contains(SERIAL, YOUNG);
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-Xmx128m"), "server")).contains(SERIAL, "-XX:MaxNewSize=10m");
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=8g -Xmx4g -XX:MaxGCPauseMillis=20"), "server"))
                .contains(G1, buffers)
                .noneMatch(flag -> flag.contains("Pause"));
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=8g -Xmx4g -XX:+UseZGC"), "server"))
                .contains(buffers)
                .doesNotContain(G1, SERIAL, YOUNG, "-Xmn40m");
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=8g -Xmx4g " + SERIAL), "server"))
                .contains("-Xmn40m")
                .doesNotContain(G1);
    }

    @Test
    void theServerCompilesEarlyUnlessTheEnvironmentChoosesOtherwise() throws Exception {
        assertThat(flags(Map.of(), "server"))
                .contains(EARLY_COMPILATION, NO_CALL_PROFILE)
                .noneMatch(flag -> flag.contains("TieredStopAtLevel"));
        assertThat(flags(Map.of("STORE_JIT", "throughput"), "server"))
                .doesNotContain(EARLY_COMPILATION, NO_CALL_PROFILE);
        assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-XX:-TieredCompilation"), "server"))
                .doesNotContain(EARLY_COMPILATION, NO_CALL_PROFILE);
        assertThatThrownBy(() -> flags(Map.of("STORE_JIT", "fast"), "server"))
                .hasMessageContaining("STORE_JIT is fast (expected: latency or throughput)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"latency", "throughput"})
    void eachCompilerModeHasTheProfileLevelOfTheClassArchive(String mode) throws Exception {
        assertThat(flags(Map.of("STORE_JIT", mode), "server")).contains("-XX:TypeProfileLevel=0");
    }

    @Test
    void aNewerJavaThanTheTestedOnesGetsNoDiagnosticFlags() throws Exception {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"26\"\n");

        assertThat(flags(Map.of(), "server"))
                .contains(EARLY_COMPILATION)
                .doesNotContain("-XX:+UnlockDiagnosticVMOptions");
    }

    @Test
    void optionsInAnArgumentFileCountToo() throws Exception {
        Path file = Files.writeString(home.resolve("options"), "# -Xmx1g\n-XX:+UseZGC\n-XX:MaxDirectMemorySize=1g\n");

        assertThat(flags(Map.of("JDK_JAVA_OPTIONS", "@" + file), "server"))
                .contains("-Xmx512m")
                .doesNotContain(SERIAL, "-XX:MaxDirectMemorySize=256m");
    }

    @Test
    void theCollectorThatIsChosenForStoreWins() throws Exception {
        Map<String, String> both = Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC", "STORE_SERVER_JVM_OPTS", SERIAL);

        assertThat(flags(both, "server")).containsSubsequence("-XX:-UseG1GC", SERIAL);
    }

    @Test
    void mavenLeavesTheCollectorToTheUser() {
        assertThat(Path.of("..", ".mvn", "jvm.config")).content().doesNotContainPattern("Use\\w+GC");
    }
}
