package dev.store.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the client against a node, in an application that has no other library. */
@StoreTest
class PlainClientIT {
    @TempDir
    static Path temporary;

    private static SampleProject project;

    @BeforeAll
    static void compile() throws Exception {
        project = new SampleProject("client", temporary);
        project.maven("compile");
    }

    @AfterAll
    static void closeTheProject() throws IOException {
        project.close();
    }

    @Test
    void theClientWorksWithoutWarnings(TestNamespace namespace) throws Exception {
        String output = runTour(0, namespace);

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
                        "Policy[balancing: BALANCING_PEAK_EWMA]");
    }

    @Test
    void anUnsupportedProtobufGetsAnErrorThatNamesTheSupportedOnes(TestNamespace namespace) throws Exception {
        assertThat(runTour(1, namespace, "-Pold-protobuf"))
                .contains("IllegalStateException: the Store client cannot run on this version")
                .contains("use 4.36.2 or newer");
    }

    private static String runTour(int exitCode, TestNamespace namespace, String... mavenOptions) throws Exception {
        project.maven(Stream.concat(Stream.of("dependency:build-classpath"), Stream.of(mavenOptions))
                .toArray(String[]::new));
        String libraries = Files.readString(project.directory().resolve("target/classpath.txt"));
        String classPath = "target/classes" + File.pathSeparator + libraries.strip();
        return project.java(exitCode, "-cp", classPath, "example.ClientTour", namespace.endpoints(), namespace.name());
    }
}
