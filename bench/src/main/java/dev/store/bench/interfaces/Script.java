package dev.store.bench.interfaces;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The requests that are timed together, such as a registration and its removal. A resource has one script in each paragraph: its name, and
 * then lines of the form {@code METHOD PATH [BODY]}. {@link Variables} lists what they may contain. A name may end with a number of clients.
 * The script "set-up" runs once and is not timed, and a paragraph that begins with # says what has no script, and why.
 */
record Script(String name, List<Step> steps) {
    static final String SET_UP = "set-up";

    private static final Pattern CLIENTS = Pattern.compile(", (\\d+) (clients|waiters)$");

    record Step(String method, String path, String body) {}

    static List<Script> of(String resource) {
        try {
            String text = Resources.toString(
                    Resources.getResource("interfaces/" + resource + ".txt"), StandardCharsets.UTF_8);
            return Stream.of(text.strip().split("\n\n", -1))
                    .filter(paragraph -> !paragraph.startsWith("#"))
                    .map(Script::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Script parse(String paragraph) {
        List<String> lines = paragraph.lines().toList();
        return new Script(
                lines.getFirst(),
                lines.stream()
                        .skip(1)
                        .map(line -> line.split(" ", 3))
                        .map(words -> new Step(words[0], words[1], words.length > 2 ? words[2] : ""))
                        .toList());
    }

    int clients(int usual) {
        Matcher named = CLIENTS.matcher(name);
        return named.find() ? Integer.parseInt(named.group(1)) : usual;
    }

    /** Whether the clients wait in the first step, a blocking query, until the second changes its result. */
    boolean wakesWaiters() {
        return name.endsWith(" waiters");
    }
}
