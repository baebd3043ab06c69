package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that ARCHITECTURE.md names every package, and that every class and package has a comment. */
class ArchitectureDocTest {
    private static final Pattern TOP_LEVEL_COMMENT = Pattern.compile("^/\\*\\*", Pattern.MULTILINE);

    @ParameterizedTest
    @CsvSource({
        "store-api, api",
        "store-raft, raft",
        "store-server, server",
        "store-cli, cli",
        "store-kubernetes, kubernetes",
        "store-testing, testing",
        "clients/spring, spring",
        "tests/harness, harness",
        "jepsen-tests, jepsen",
        "bench, bench"
    })
    void everyPackageIsListedAndEveryFileHasAComment(String module, String rootPackage) throws IOException {
        Path root = MarkdownTable.root().resolve(module + "/src/main/java/dev/store/" + rootPackage);
        String page = String.join("\n", MarkdownTable.lines("ARCHITECTURE.md"));
        List<Path> sources;
        try (Stream<Path> files = Files.walk(root)) {
            sources = files.filter(Files::isRegularFile).toList();
        }
        List<Path> uncommented = new ArrayList<>();
        for (Path source : sources) {
            if (!TOP_LEVEL_COMMENT.matcher(Files.readString(source)).find()) {
                uncommented.add(source);
            }
        }

        assertThat(sources).isNotEmpty();
        assertThat(uncommented).as("files without a class or package comment").isEmpty();
        assertThat(sources.stream()
                        .map(source ->
                                root.relativize(source.getParent()).toString().replace('/', '.'))
                        .distinct()
                        .filter(name -> !name.isEmpty() && !page.contains("`" + name + "`")))
                .as("packages that ARCHITECTURE.md does not name")
                .isEmpty();
    }
}
