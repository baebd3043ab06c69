package dev.store.e2e.docs;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One shell command of a page. Its comment is interpreted: {@code # in another terminal} leaves it running, {@code ^C
 * in the other terminal} first interrupts such commands, and {@code # exit code 1} gives the expected exit code. The Chinese pages
 * say the first and the last in Chinese.
 *
 * @param at the page and line of its block
 * @param text the command, which may have several lines
 * @param shown the output that the page shows, in which "…" matches anything; empty if the page shows none
 */
record TypedCommand(String at, String text, List<String> shown) {
    private static final String PROMPT = "$ ";
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<'(\\w+)'");
    private static final Pattern EXIT_CODE = Pattern.compile("#.*(?:exit code|退出码) (\\d+)");

    /**
     * Parses the commands of a block. With prompts, the lines below a command are its output. Without prompts, each
     * line is a command.
     */
    static List<TypedCommand> of(Snippet snippet) {
        if (snippet.language().equals("yaml")) {
            String text =
                    "store server --config /dev/stdin --print-config <<'YAML'\n" + String.join("\n", snippet.lines());
            return List.of(new TypedCommand(snippet.toString(), text + "\nYAML", List.of()));
        }
        boolean session = snippet.lines().get(0).startsWith(PROMPT);
        List<TypedCommand> commands = new ArrayList<>();
        for (int i = 0; i < snippet.lines().size(); i++) {
            String line = snippet.lines().get(i);
            if (session && !line.startsWith(PROMPT)) {
                commands.get(commands.size() - 1).shown().add(line);
                continue;
            }
            StringBuilder text = new StringBuilder(session ? line.substring(PROMPT.length()) : line);
            String end = closingLine(line);
            while (!end.isEmpty() && !line.equals(end)) {
                line = snippet.lines().get(++i);
                text.append('\n').append(line);
            }
            while (line.endsWith("\\")) {
                line = snippet.lines().get(++i);
                text.append('\n').append(line);
            }
            commands.add(new TypedCommand(snippet.toString(), text.toString(), new ArrayList<>()));
        }
        return Collections.unmodifiableList(commands);
    }

    /** The last line of the here document, function or loop that a line opens; empty if it opens none. */
    private static String closingLine(String line) {
        Matcher document = HERE_DOCUMENT.matcher(line);
        if (document.find()) {
            return document.group(1);
        }
        return line.endsWith("() {") ? "}" : line.endsWith("; do") ? "done" : "";
    }

    boolean isInAnotherTerminal() {
        return text.contains("# in another terminal") || text.contains("# 在另一个终端");
    }

    boolean endsTheOthers() {
        return text.contains("^C in the other terminal");
    }

    /** Whether the exit code is the one that the page expects. */
    boolean accepts(int exitCode) {
        Matcher named = EXIT_CODE.matcher(text);
        if (named.find()) {
            return exitCode == Integer.parseInt(named.group(1));
        }
        return shown.stream().anyMatch(line -> line.startsWith("store: ") && !line.startsWith("store: warning: "))
                == (exitCode != 0);
    }

    /** The pattern of the expected output, which matches anything if the page shows no output. */
    Pattern output() {
        if (shown.isEmpty()) {
            return Pattern.compile("(?s).*");
        }
        StringBuilder regex = new StringBuilder();
        for (String line : shown) {
            for (String part : line.split("…", -1)) {
                regex.append(Pattern.quote(part)).append(".*");
            }
            regex.setLength(regex.length() - 2);
            regex.append("\n");
        }
        return Pattern.compile(regex.toString());
    }
}
