package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that every command and option that the manual mentions exists, including those in prose and tables. */
class DocumentedCommandsTest {
    private static final Pattern COMMAND =
            Pattern.compile("(?:`|^|\\$ )(?:bin/)?store ([a-z][^`#\\n]*)", Pattern.MULTILINE);

    private final CommandLine root = CommandTree.build(new CommandRun().context());

    @Test
    void everyCommandAndOptionInTheManualExists() throws IOException {
        List<String> wrong = new ArrayList<>();
        int commands = 0;
        for (Path page : pages()) {
            Matcher named = COMMAND.matcher(Files.readString(page));
            while (named.find()) {
                commands++;
                String problem = problem(named.group(1));
                if (!problem.isEmpty()) {
                    wrong.add(page + ": store " + named.group(1) + ": " + problem);
                }
            }
        }

        assertThat(commands).isGreaterThan(100);
        assertThat(wrong).isEmpty();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("..", "docs"))) {
            return Stream.concat(Stream.of(Path.of("..", "README.md"), Path.of("..", "README.zh-CN.md")), files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    /** Returns the error in the words after {@code store}, or an empty string if they are valid. */
    @SuppressWarnings("ReferenceEquality")
    private String problem(String words) {
        CommandLine command = root;
        // The words after -- or a pipe, and those in quotes, belong to another command.
        for (String word : words.replaceAll(" -- .*| \\| jq .*| '[^']*'", "").split("\\s+", -1)) {
            CommandLine sub = command.getSubcommands().get(word);
            if (sub != null) {
                command = sub;
            } else if (command == root) {
                return "no command " + word;
            } else if (word.matches("--?[a-z][a-z-]*(=.*)?") && !takes(command, word.replaceFirst("=.*", ""))) {
                return "no option " + word;
            }
        }
        return "";
    }

    private static boolean takes(CommandLine command, String option) {
        // The server runs these two commands, and its own parser handles their options.
        String name = command.getCommandSpec().qualifiedName();
        return List.of("store server", "store snapshot restore", "store kubernetes sync")
                        .contains(name)
                || command.getCommandSpec().findOption(option) != null;
    }
}
