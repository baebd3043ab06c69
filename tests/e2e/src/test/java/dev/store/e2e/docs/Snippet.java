package dev.store.e2e.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One fenced code block of a page. An HTML comment above it may say why it is not run, {@code <!-- not run: it takes
 * hours -->}, or which program it needs, {@code <!-- needs etcdctl -->}.
 *
 * @param page the path of the page, relative to the checkout
 * @param line the line on which the block starts
 * @param language the info string after the fence; empty for shell commands
 * @param notRun the reason why the block is not run, if there is one
 * @param needs the program that the block needs besides Store, if any
 * @param lines the text of the block
 */
record Snippet(
        String page, int line, String language, Optional<String> notRun, Optional<String> needs, List<String> lines) {
    private static final Pattern FENCE = Pattern.compile("\\s*```(\\w*)\\s*");
    private static final Pattern NOT_RUN = Pattern.compile("\\s*<!-- not run: (.{10,}) -->");
    private static final Pattern NEEDS = Pattern.compile("<!-- needs (\\w+) -->");

    /** All pages of the manual. */
    static List<String> pages() {
        Path root = MarkdownTable.root();
        try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
            return Stream.concat(Stream.of(root.resolve("README.md"), root.resolve("README.zh-CN.md")), files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .map(file -> root.relativize(file).toString())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the pages", e);
        }
    }

    /** The blocks of a page, in order. */
    static List<Snippet> of(String page) {
        List<String> lines = MarkdownTable.lines(page);
        List<Snippet> snippets = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher fence = FENCE.matcher(lines.get(i));
            if (fence.matches()) {
                int end = i + 1;
                while (!FENCE.matcher(lines.get(end)).matches()) {
                    end++;
                }
                String above = i == 0 ? "" : lines.get(i - 1);
                snippets.add(new Snippet(
                        page,
                        i + 1,
                        fence.group(1),
                        said(NOT_RUN, above),
                        said(NEEDS, above),
                        List.copyOf(lines.subList(i + 1, end))));
                i = end;
            }
        }
        return snippets;
    }

    private static Optional<String> said(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Returns this block with its ports changed for a local cluster whose base port is not 7400. */
    Snippet at(int basePort) {
        return withLines(text ->
                text.replace("127.0.0.1:7400", "127.0.0.1:" + basePort).replace("-p 7403", "-p " + (basePort + 3)));
    }

    /** Returns this block with each line changed. */
    Snippet withLines(UnaryOperator<String> change) {
        return new Snippet(
                page, line, language, notRun, needs, lines.stream().map(change).toList());
    }

    /** Returns the text without white space. */
    String squeezed() {
        return squeezed(String.join("\n", lines));
    }

    static String squeezed(String text) {
        return text.replaceAll("\\s+", "");
    }

    @Override
    public String toString() {
        return page + ":" + line;
    }
}
