package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs all commands of a page in one shell and in order, so that variables and background jobs persist as they do for a
 * reader.
 */
final class PageScript {
    /** Commands that the test runs itself, once for all pages. */
    private static final Pattern SHARED = Pattern.compile("(bin/)?store (cluster start|cluster destroy|demo)\\b.*");

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String MARK = "@@ ";
    private static final String ENDED = " ended with ";
    private static final String END_OTHERS =
            "for pid in $(cat other-*.pid 2>/dev/null); do kill -INT $pid 2>/dev/null; done; rm -f other-*.pid\n";

    private final List<TypedCommand> commands;

    PageScript(List<Snippet> snippets) {
        this(snippets, false);
    }

    private PageScript(List<Snippet> snippets, boolean ownCluster) {
        this.commands = snippets.stream()
                .flatMap(snippet -> TypedCommand.of(snippet).stream())
                .filter(command -> ownCluster || !SHARED.matcher(command.text()).matches())
                .toList();
    }

    /** A script that also runs the page's commands that start and destroy a cluster. */
    static PageScript withOwnCluster(List<Snippet> snippets) {
        return new PageScript(snippets, true);
    }

    /** Runs all commands, and compares each exit code and output with the page. */
    void run(StoreCommand store) {
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < commands.size(); i++) {
            script.append(typed(i, commands.get(i)));
        }
        String output = store.shell(script + END_OTHERS, TIMEOUT).output();
        for (int i = 0; i < commands.size(); i++) {
            check(i, commands.get(i), output);
        }
    }

    private static void check(int number, TypedCommand command, String output) {
        String what = command.at() + ": " + command.text();
        String mark = "\n" + MARK + number + ENDED;
        int end = output.indexOf(mark);
        assertThat(end).as("%s did not finish; all output: %s", what, output).isNotNegative();
        String begin = MARK + number + "\n";
        String printed = output.substring(output.lastIndexOf(begin, end) + begin.length(), Math.max(end, 0));
        int codeAt = end + mark.length();
        int exitCode = Integer.parseInt(output.substring(codeAt, output.indexOf('\n', codeAt)));

        assertThat(command.accepts(exitCode))
                .as("%s exited with code %d: %s", what, exitCode, printed)
                .isTrue();
        assertThat(printed).as(what).matches(command.output());
    }

    /**
     * Returns the script text for a command, with markers around its output. Exit code 3 is retried, as the manual
     * advises.
     */
    private static String typed(int number, TypedCommand command) {
        String body = "{ " + command.text() + "\n} </dev/null\n";
        if (command.isInAnotherTerminal()) {
            // Runs in a subshell, so that {@code $!} is not changed. Like a reader, the script continues once the
            // command has printed something.
            String other = "other-" + number;
            String typed =
                    command.text().substring(0, command.text().indexOf('#')).strip();
            body = "(env --default-signal=INT timeout -s INT 300 " + typed + " >" + other + ".out 2>&1 & echo $! >"
                    + other + ".pid)\n" + "for i in {1..600}; do [ -s " + other + ".out ] && break; sleep 0.1; done\n";
        } else if (command.endsTheOthers()) {
            body = END_OTHERS + body;
        }
        return "for try in 1 2 3 4 5; do echo '" + MARK + number + "'\n" + body
                + "code=$?\n[ $code = 3 ] || break\ndone\n" + "printf '\\n" + MARK + number
                + ENDED + "%d\\n' $code\n";
    }
}
