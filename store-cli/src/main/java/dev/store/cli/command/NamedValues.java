package dev.store.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses {@code NAME=VALUE} options. As in other tools, one argument may hold several comma-separated pairs. A comma
 * that is not followed by {@code NAME=} is part of the value.
 */
public final class NamedValues implements IParameterConsumer {
    private static final Pattern NEXT = Pattern.compile(",(?=\\s*[\\w./-]+\\s*=)");

    @Override
    public void consumeParameters(Stack<String> args, ArgSpec option, CommandSpec command) {
        Map<String, Object> values = new LinkedHashMap<>();
        Map<String, Object> before = option.getValue();
        if (before != null) {
            values.putAll(before);
        }
        if (args.isEmpty()) {
            throw invalid(command, option, "", option.paramLabel());
        }
        for (String pair : NEXT.split(args.pop(), -1)) {
            int equals = pair.indexOf('=');
            String name = equals < 0 ? "" : pair.substring(0, equals).strip();
            if (name.isEmpty()) {
                throw invalid(command, option, pair, option.paramLabel());
            }
            if (values.containsKey(name)) {
                throw invalid(command, option, pair, "each name once");
            }
            values.put(name, value(command, option, pair, pair.substring(equals + 1)));
        }
        option.setValue(values);
    }

    private static Object value(CommandSpec command, ArgSpec option, String pair, String text) {
        if (option.auxiliaryTypes()[1] != Integer.class) {
            return text;
        }
        try {
            return Integer.valueOf(text.strip());
        } catch (NumberFormatException e) {
            throw invalid(command, option, pair, option.paramLabel());
        }
    }

    private static ParameterException invalid(CommandSpec command, ArgSpec option, String typed, String expected) {
        String name = option instanceof picocli.CommandLine.Model.OptionSpec named ? named.longestName() : "";
        return new ParameterException(command.commandLine(), name + ": \"" + typed + "\" (expected: " + expected + ")");
    }
}
