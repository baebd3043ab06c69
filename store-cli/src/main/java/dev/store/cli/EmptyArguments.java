package dev.store.cli;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Refuses empty arguments, for all commands. In a script, {@code -n "$UNSET"} must not select the default, and
 * {@code --group "$UNSET"} must not select everything.
 */
final class EmptyArguments {
    /** Free text, which selects nothing. */
    private static final Set<String> TEXT_OPTIONS = Set.of("--description", "--text", "-m");

    /** Data, a child's arguments, and keys and prefixes, which their commands check. */
    private static final Set<String> DATA_PARAMETERS = Set.of("VALUE", "CONTENT", "COMMAND", "KEY", "END", "PREFIX");

    private EmptyArguments() {}

    static void refuse(ParseResult parsed) {
        for (CommandLine command : parsed.asCommandLineList()) {
            for (ArgSpec argument : command.getParseResult().matchedArgs()) {
                if (argument.originalStringValues().contains("") && !mayBeEmpty(argument)) {
                    String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                    throw new ParameterException(
                            command, name + ": empty (expected: a value; an empty one never selects a default)");
                }
            }
        }
    }

    private static boolean mayBeEmpty(ArgSpec argument) {
        // picocli records an optional value that was left out as an empty one.
        return argument instanceof OptionSpec option
                ? option.arity().min() == 0 || TEXT_OPTIONS.contains(option.shortestName())
                : DATA_PARAMETERS.contains(argument.paramLabel());
    }
}
