package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every test that the docs cite exists. */
class GuaranteesDocTest {
    private static final Pattern NAMED = Pattern.compile("`([A-Z][a-z]\\w*(?:Test|IT))(?:#(\\w+))?`");

    @Test
    void everyTestThatTheDocumentsNameExists() throws IOException {
        int named = 0;
        List<String> documents = new ArrayList<>(Snippet.pages());
        documents.add("ARCHITECTURE.md");
        for (String document : documents) {
            Matcher matcher = NAMED.matcher(String.join("\n", MarkdownTable.lines(document)));
            while (matcher.find()) {
                named++;
                Optional<Path> source = source(matcher.group(1) + ".java");
                assertThat(source).as(document + " names " + matcher.group(1)).isPresent();
                if (matcher.group(2) != null) {
                    assertThat(Files.readString(source.orElseThrow()))
                            .as(document + " names " + matcher.group())
                            .contains("void " + matcher.group(2) + "(");
                }
            }
        }
        assertThat(named).isGreaterThan(10);
    }

    private static Optional<Path> source(String fileName) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (String parent : List.of("", "clients", "tests", "store-server", "store-server/adapters")) {
            try (Stream<Path> modules = Files.list(MarkdownTable.root().resolve(parent))) {
                modules.map(module -> module.resolve("src/test/java"))
                        .filter(Files::isDirectory)
                        .forEach(directories::add);
            }
        }
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                Optional<Path> found = files.filter(
                                file -> file.getFileName().toString().equals(fileName))
                        .findFirst();
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }
}
