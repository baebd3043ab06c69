package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Terminal;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Checks that scripts written for a released commit keep working. With {@code -Dreleased.record}, the commands of this
 * build are added to the recorded list. Do that once, when a commit is released.
 */
class ReleasedCommandsTest {
    private static final Path COMMANDS = Path.of("src", "test", "resources", "released", "commands.txt");

    private final Set<String> lines = new TreeSet<>();
    private final Set<String> required = new TreeSet<>();

    @Test
    void releasedCommandsAndFlagsAreAcceptedWithoutNewRequiredArguments() throws IOException {
        describe(CommandTree.build(new CommandRun().context()));
        for (ErrorCode code : ErrorCode.values()) {
            lines.add("exit code of " + code + ": " + ExitCode.of(code));
        }
        for (Method method : Store.class.getMethods()) {
            if (method.getDeclaringClass() == Store.class) {
                lines.add(method.toGenericString());
            }
        }
        // Callers of Store.run construct these.
        for (Class<?> argument : List.of(Context.class, Terminal.class)) {
            Stream.of(argument.getConstructors()).forEach(constructor -> lines.add(constructor.toGenericString()));
            Stream.of(argument.getMethods())
                    .filter(method -> method.getDeclaringClass() == argument)
                    .forEach(method -> lines.add(method.toGenericString()));
        }
        if (System.getProperty("released.record") != null) {
            Set<String> all = new TreeSet<>(lines);
            all.addAll(Files.readAllLines(COMMANDS));
            Files.write(COMMANDS, all);
        }

        List<String> released = Files.readAllLines(COMMANDS);

        assertThat(lines).containsAll(released);
        assertThat(required)
                .filteredOn(line -> released.contains(line.substring(0, line.lastIndexOf(" demands "))))
                .as("required arguments that a released command did not require")
                .allSatisfy(line -> assertThat(released).contains(line));
    }

    private void describe(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        lines.add(name);
        for (String alias : command.getCommandSpec().aliases()) {
            lines.add(name + " is also " + alias);
        }
        for (OptionSpec option : command.getCommandSpec().options()) {
            for (String flag : option.names()) {
                lines.add(name + " " + flag + " takes " + option.arity());
            }
            if (option.required()) {
                addRequired(name + " demands " + option.longestName());
            }
        }
        for (PositionalParamSpec argument : command.getCommandSpec().positionalParameters()) {
            lines.add(name + " argument " + argument.index() + " takes " + argument.arity());
            if (argument.required()) {
                addRequired(name + " demands argument " + argument.index());
            }
        }
        command.getSubcommands().values().forEach(this::describe);
    }

    private void addRequired(String line) {
        lines.add(line);
        required.add(line);
    }
}
