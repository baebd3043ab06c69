package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Terminal;
import dev.store.released.BreakingChanges;
import dev.store.released.ReleasedLists;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Checks that scripts written for the current release keep working. {@link ReleasedLists} explains how to record a release. */
class ReleasedCommandsTest {
    private static final String COMMANDS = "commands.txt";

    private final Set<String> lines = new TreeSet<>();
    private final Set<String> required = new TreeSet<>();

    @Test
    void releasedCommandsAndFlagsAreAcceptedWithoutNewRequiredArguments() {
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
        List<String> released = ReleasedLists.read(COMMANDS);
        List<String> newlyRequired = required.stream()
                .filter(line -> released.contains(line.substring(0, line.lastIndexOf(" demands "))))
                .filter(line -> !released.contains(line))
                .toList();

        assertThat(ReleasedLists.unlisted(COMMANDS, newlyRequired, lines, BreakingChanges.read()))
                .as("required arguments that a released command did not require")
                .isEmpty();
        assertThat(ReleasedLists.missing(COMMANDS, lines)).isEmpty();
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
