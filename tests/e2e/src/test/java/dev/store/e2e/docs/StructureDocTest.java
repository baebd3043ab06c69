package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the tables in the docs are well-formed, and that the ADR index is complete. {@code bin/site} checks the links. */
class StructureDocTest {
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");

    private final List<String> pages = Stream.concat(
                    Stream.of("ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"),
                    Snippet.pages().stream())
            .toList();

    @Test
    void everyTableRowHasAsManyCellsAsTheRowAboveIt() {
        for (String page : pages) {
            List<String> lines = MarkdownTable.lines(page);
            for (int i = 1; i < lines.size(); i++) {
                if (lines.get(i - 1).startsWith("|") && lines.get(i).startsWith("|")) {
                    assertThat(CELL_BORDER.split(lines.get(i), -1))
                            .as("%s, line %d", page, i + 1)
                            .hasSameSizeAs(CELL_BORDER.split(lines.get(i - 1), -1));
                }
            }
        }
    }

    @Test
    void everyDecisionIsInTheListOfDecisions() {
        String list = String.join("\n", MarkdownTable.lines("docs/adr/README.md"));

        assertThat(pages)
                .filteredOn(page -> page.matches("docs/adr/\\d{4}-.*"))
                .filteredOn(
                        page -> MarkdownTable.lines(page).stream().noneMatch(line -> line.startsWith("Status: merged")))
                .allSatisfy(page ->
                        assertThat(list).contains(Path.of(page).getFileName().toString()));
    }
}
