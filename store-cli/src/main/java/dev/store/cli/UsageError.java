package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.command.ErrorReporter;
import dev.store.cli.command.FastNumbers;
import dev.store.cli.error.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports command-line parse errors in terms of what the user typed, with suggestions. */
final class UsageError {
    private static final Pattern JSON = Pattern.compile("(?i)(-o|--output=)\\s*json");
    private static final Pattern EXPECTED = Pattern.compile("\\(expected: (.*)\\)$");

    private UsageError() {}

    static int report(ParameterException e, String[] args, Context context) {
        CommandLine command = e.getCommandLine();
        String see = "See: " + command.getCommandSpec().qualifiedName() + " --help";
        List<String> unmatched = e instanceof UnmatchedArgumentException unknown
                ? unknown.getUnmatched()
                : command.getUnmatchedArguments();
        String first = unmatched.isEmpty() ? "" : unmatched.get(0);
        String message = message(e, first);
        String hint = first.isEmpty() ? "" : hint(command, first);
        if (JSON.matcher(String.join(" ", Arrays.asList(args))).find()) {
            return ErrorReporter.report(
                    context,
                    true,
                    "INVALID_ARGUMENT",
                    message,
                    hint.isEmpty() ? see : hint + " " + see,
                    ExitCode.USAGE);
        }
        context.err().println("store: " + message);
        if (!hint.isEmpty()) {
            context.err().println("  " + hint);
        }
        context.err().println("  " + see);
        context.err().flush();
        return ExitCode.USAGE;
    }

    private static String message(ParameterException e, String unmatched) {
        // After an unknown option, picocli also reports the arguments after it as missing. Report the cause instead.
        if (unmatched.startsWith("-")) {
            return "Unknown option: '" + unmatched + "'";
        }
        if (e instanceof UnmatchedArgumentException) {
            boolean group = !e.getCommandLine().getSubcommands().isEmpty();
            return group
                    ? "Unknown command: '" + unmatched + "'"
                    : "\"" + unmatched
                            + "\": too many arguments (expected: quotes around an argument that contains spaces)";
        }
        ArgSpec argument = e.getArgSpec();
        String value = e.getValue();
        if (argument == null || value == null) {
            return String.valueOf(e.getMessage());
        }
        String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        return name + ": \"" + value + "\" (expected: " + expected(e, argument) + ")";
    }

    private static String expected(ParameterException e, ArgSpec argument) {
        Class<?> type = argument.type();
        if (type.isEnum()) {
            List<String> names = new ArrayList<>();
            argument.completionCandidates().forEach(names::add);
            return String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.get(names.size() - 1);
        }
        if (type == boolean.class) {
            return "true or false";
        }
        Matcher matcher = EXPECTED.matcher(String.valueOf(e.getMessage()));
        if (matcher.find()) {
            return String.valueOf(matcher.group(1));
        }
        boolean tooLarge = FastNumbers.isLong(String.valueOf(e.getValue()));
        return tooLarge ? "a whole number of at most " + Integer.MAX_VALUE : "a whole number";
    }

    private static String hint(CommandLine command, String unmatched) {
        List<String> suggestions = Suggestions.of(command.getCommandSpec(), unmatched);
        if (!suggestions.isEmpty()) {
            return "Did you mean " + String.join(" or ", suggestions) + "?";
        }
        return unmatched.startsWith("-") ? "If it is not an option, put -- before it." : "";
    }
}
