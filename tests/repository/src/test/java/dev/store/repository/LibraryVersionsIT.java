package dev.store.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the client against a node with each combination of library versions that docs/reference/versions.md lists as tested. */
@StoreTest
class LibraryVersionsIT {
    @TempDir
    static Path temporary;

    private static SampleProject project;
    private static String buildOutput;

    @BeforeAll
    static void compileWithEachCombination() throws Exception {
        project = new SampleProject("versions", temporary);
        buildOutput = project.maven("test", "dependency:build-classpath");
    }

    @AfterAll
    static void closeTheProject() throws IOException {
        project.close();
    }

    @Test
    void storeTestingWorksWithTheOldestLibrariesAndJunit5() {
        assertThat(buildOutput).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    @ParameterizedTest
    @CsvSource({
        "oldest, protobuf-java-3.25.0, grpc-netty-1.60.0, netty-handler-4.1.",
        "protobuf-3-newest-grpc, protobuf-java-3.25.9, grpc-netty-1.86.0, netty-handler-4.2.",
        "oldest-protobuf-4, protobuf-java-4.27.4, grpc-netty-shaded-1.68.1, guava-33.3.1-jre",
        "netty-4.1, protobuf-java-4.35.1, grpc-netty-1.85.1, netty-handler-4.1.118",
        "unpinned, protobuf-java-4.37.1, grpc-netty-1.85.1, netty-handler-4.2."
    })
    void theClientWorksWithoutWarnings(
            String module, String protobuf, String grpc, String other, TestNamespace namespace) throws Exception {
        assertThat(libraries(module)).contains(protobuf, grpc, other);

        String output = runTour(0, module, libraries(module), namespace);

        assertThat(output.replaceAll(" at revision \\d+", "").lines())
                .filteredOn(line -> !line.startsWith("Picked up "))
                .containsExactly(
                        "get: hello",
                        "watch: goodbye",
                        "lock: jobs/nightly, has a token: true",
                        "configuration: 250",
                        "error: FUTURE_REVISION [current_revision]",
                        "keys: goodbye",
                        "keys?balancing=channel: goodbye",
                        "missing: UNAVAILABLE: service: missing: no such service",
                        "missing?balancing=channel: UNAVAILABLE: service: missing: no such service",
                        "routed: UNAVAILABLE: service: keys subset new: no available instance",
                        "Policy[balancing: BALANCING_PEAK_EWMA ]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"protobuf-3.24", "protobuf-4.27.3"})
    void anUnsupportedProtobufGetsAnErrorThatNamesTheSupportedOnes(String module, TestNamespace namespace)
            throws Exception {
        assertThat(runTour(1, "oldest", libraries(module), namespace))
                .contains("IllegalStateException: the Store client cannot run on this version")
                .contains("use 3.25.x, or 4.27.4 or newer");
    }

    private static String libraries(String module) throws IOException {
        return Files.readString(project.directory().resolve(Path.of(module, "target/classpath.txt")))
                .strip();
    }

    private static String runTour(int exitCode, String compiledIn, String libraries, TestNamespace namespace)
            throws Exception {
        String classPath = Path.of(compiledIn, "target/classes") + File.pathSeparator + libraries;
        return project.java(exitCode, "-cp", classPath, "example.ClientTour", namespace.endpoints(), namespace.name());
    }
}
