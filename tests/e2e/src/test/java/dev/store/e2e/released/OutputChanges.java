package dev.store.e2e.released;

import com.google.gson.JsonElement;
import dev.store.released.BreakingChanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Compares the recorded result of a command with this build's, and leaves out the differences that the changelog lists. */
final class OutputChanges {
    private static final String COMMANDS = "store-cli/src/test/resources/released/commands.txt";
    private static final int USAGE_ERROR = 2;

    private final BreakingChanges changes;
    private final List<String> releasedCommands;

    OutputChanges(BreakingChanges changes) {
        this.changes = changes;
        Path file = BreakingChanges.checkout().resolve(COMMANDS);
        try {
            releasedCommands = Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /**
     * Returns the differences that no row permits. A row must name the command together with the JSON field or the new exit code. A usage
     * error is permitted if a row names the command or one of the flags on its line.
     *
     * @param compare a method of {@link JsonCompatibility}
     */
    List<String> unlisted(
            CommandOutput before, CommandOutput now, BiFunction<JsonElement, JsonElement, List<String>> compare) {
        String command = command(before.command());
        if (now.exitCode() != before.exitCode()) {
            boolean listed = changes.lists(command, Integer.toString(now.exitCode()))
                    || (now.exitCode() == USAGE_ERROR && listsUsage(command, before.command()));
            return listed
                    ? List.of()
                    : List.of(before.command() + ": exit code " + now.exitCode() + " (expected: " + before.exitCode()
                            + ") " + now.output());
        }
        return compare.apply(before.output(), now.output()).stream()
                .filter(difference -> !changes.lists(command, field(difference)))
                .map(difference -> before.command() + ": " + difference)
                .toList();
    }

    private boolean listsUsage(String command, String line) {
        return changes.lists(command)
                || Stream.of(line.split(" ", -1))
                        .filter(word -> word.startsWith("-"))
                        .anyMatch(flag -> changes.lists(flag) || changes.lists(command + " " + flag));
    }

    /** The name of the command on a recorded line, such as {@code store config get}. */
    private String command(String line) {
        String typed = "store " + line + " ";
        return releasedCommands.stream()
                .filter(command -> typed.startsWith(command + " "))
                .max(Comparator.comparingInt(String::length))
                .orElseThrow();
    }

    /** A difference starts with a path such as {@code .entries[0].key}. */
    private static String field(String difference) {
        String path = difference.substring(0, difference.indexOf(' ')).replaceAll("\\[\\d+]", "");
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
