package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each code block of the manual is either run by a test or says why it is not. {@link PagesIT} runs the
 * blocks. The tests of the Python and Go clients check the blocks of their guides.
 */
class SnippetsDocTest {
    private final List<Snippet> snippets =
            Snippet.pages().stream().flatMap(page -> Snippet.of(page).stream()).toList();

    private Stream<Snippet> in(String language) {
        return snippets.stream().filter(snippet -> snippet.language().equals(language));
    }

    @Test
    void everyBlockIsOfAKindThatIsRunOrSaysWhyNot() {
        assertThat(snippets)
                .hasSizeGreaterThan(30)
                .filteredOn(snippet -> snippet.notRun().isEmpty())
                .allSatisfy(snippet -> assertThat(snippet.language())
                        .as(
                                "%s (expected: a language that the tests run, or <!-- not run: WHY --> above the block)",
                                snippet)
                        .isIn("", "yaml", "java", "xml", "markdown", "python", "go"));
    }

    @Test
    void everyJavaBlockIsAPartOfTheExamplesThatAreRun() throws IOException {
        StringBuilder sources = new StringBuilder();
        Path directory = MarkdownTable.root().resolve("tests/e2e/src/test/java/dev/store/e2e/docs");
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(file -> file.toString().endsWith("Examples.java"))
                    .toList()) {
                sources.append(Snippet.squeezed(Files.readString(file)));
            }
        }
        // Examples that need JUnit's or Spring's test support are tests of their own modules.
        for (String module : List.of("store-testing", "clients/spring")) {
            try (Stream<Path> files = Files.walk(MarkdownTable.root().resolve(module + "/src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.append(Snippet.squeezed(Files.readString(file)));
                }
            }
        }

        assertThat(in("java"))
                .hasSizeGreaterThan(10)
                .allSatisfy(snippet -> assertThat(sources.toString())
                        .contains(snippet.squeezed()
                                .replace("\"127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420\"", "endpoints")));
    }

    /** The sample application is built against the Maven repository directory by {@code ApplicationIT}. */
    @Test
    void theDependencyIsThatOfThisBuild() throws IOException {
        Path root = MarkdownTable.root();
        Matcher version = Pattern.compile("<version>(.+)</version>").matcher(Files.readString(root.resolve("pom.xml")));
        assertThat(version.find()).isTrue();
        String sample = Files.readString(root.resolve("tests/repository/src/test/projects/application/pom.xml"));
        String expected = Snippet.squeezed(sample).replace("<version>@project.version@</version>", "");

        assertThat(in("xml"))
                .isNotEmpty()
                .allSatisfy(snippet -> assertThat(snippet.squeezed()
                                .replace(version.group(), "")
                                .split("</?dependencies>|(?<=</dependency>)"))
                        .as("%s", snippet)
                        .allSatisfy(part -> assertThat(expected).contains(part)));
        assertThat(MarkdownTable.lines("docs/guides/java-client.md"))
                .anyMatch(line -> line.contains("\"dev.store:store-bom:" + version.group(1) + "\""));
    }

    @Test
    void everyDecisionHasTheHeadingsOfTheTemplate() {
        List<String> headings = in("markdown")
                .flatMap(snippet -> snippet.lines().stream())
                .filter(line -> line.startsWith("## "))
                .toList();

        assertThat(headings).hasSize(4);
        assertThat(Snippet.pages())
                .filteredOn(page -> page.matches("docs/adr/\\d{4}-.*"))
                .filteredOn(page -> MarkdownTable.lines(page).contains("Status: accepted"))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(MarkdownTable.lines(page)).containsSubsequence(headings));
    }
}
