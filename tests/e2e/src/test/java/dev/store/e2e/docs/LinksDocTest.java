package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that all links and anchors in the docs resolve, that tables are well-formed, and that the ADR index is complete. */
class LinksDocTest {
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");

    private final List<String> pages = Stream.concat(
                    Stream.of("ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"),
                    Snippet.pages().stream())
            .toList();

    @Test
    void everyLinkLeadsToAFileAndToAHeadingOfIt() {
        int links = 0;
        for (String page : pages) {
            Matcher link = LINK.matcher(String.join("\n", MarkdownTable.lines(page)));
            while (link.find()) {
                links++;
                Path from = Path.of(page);
                Path to = link.group(1).isEmpty()
                        ? from
                        : from.resolveSibling(link.group(1)).normalize();
                assertThat(Files.exists(MarkdownTable.root().resolve(to)))
                        .as("%s links to %s", page, to)
                        .isTrue();
                if (link.group(2) != null) {
                    assertThat(headings(to.toString()))
                            .as("headings of %s, for %s", to, page)
                            .contains(link.group(2));
                }
            }
        }
        assertThat(links).isGreaterThan(100);
    }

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

    /** Returns the anchors of a page's headings. */
    private static List<String> headings(String page) {
        List<String> headings = new ArrayList<>();
        for (String line : MarkdownTable.lines(page)) {
            if (line.startsWith("#")) {
                headings.add(line.replaceFirst("#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w\\- ]", "")
                        .replace(' ', '-'));
            }
        }
        return headings;
    }
}
