package dev.store.repository;

import static dev.store.repository.SampleProject.REPOSITORY;
import static dev.store.repository.SampleProject.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Maven repository directory, as an application uses it. */
class ApplicationIT {
    @Test
    void aSpringBootApplicationBuildsAndPassesItsTests(@TempDir Path temporary) throws Exception {
        try (SampleProject project = new SampleProject("application", temporary)) {

            String output = project.maven("test");

            assertThat(output)
                    .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0")
                    .doesNotContain(
                            "Checksum validation failed", "Could not validate integrity", "The POM for dev.store");
            for (String artifact : List.of("store-api", "store-spring-boot-starter", "store-testing")) {
                assertThat(jar(project.localRepository(), artifact, ""))
                        .hasSameBinaryContentAs(jar(REPOSITORY, artifact, ""));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "store-api, dev/store/api/client/StoreClient",
        "store-spring-boot-starter, dev/store/spring/StoreProperties",
        "store-testing, dev/store/testing/EmbeddedStore"
    })
    void eachLibraryHasSourcesAndJavadoc(String artifact, String type) throws IOException {
        assertThat(entries(jar(REPOSITORY, artifact, "-sources"))).contains(type + ".java");
        assertThat(entries(jar(REPOSITORY, artifact, "-javadoc"))).contains("index.html", type + ".html");
    }

    private static Path jar(Path repository, String artifact, String suffix) {
        return repository.resolve(Path.of("dev/store", artifact, VERSION, artifact + "-" + VERSION + suffix + ".jar"));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
