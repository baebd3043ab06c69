package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.command.FastOptions;
import dev.store.cli.keys.DelCommand;
import dev.store.cli.keys.GetCommand;
import dev.store.cli.keys.PutCommand;
import dev.store.cli.keys.RangeCommand;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Parses simple forms of the most frequent commands without picocli, which reduces their start-up time. */
final class FastPathParser {
    private FastPathParser() {}

    /** Returns the parsed command, or null if the arguments need picocli. */
    static @Nullable Callable<Integer> parse(String[] args, Context context) {
        if (args.length < 2) {
            return null;
        }
        return switch (args[0]) {
            case "get" -> parseInto(new GetCommand(context), args);
            case "put" -> parseInto(new PutCommand(context), args);
            case "del" -> parseInto(new DelCommand(context), args);
            case "range" -> parseInto(new RangeCommand(context), args);
            default -> null;
        };
    }

    static <C extends Callable<Integer> & FastOptions> @Nullable C parseInto(C command, String[] args) {
        int parameters = 0;
        for (int i = 1; i < args.length; i++) {
            String arg = args[i];
            if (arg.length() < 2 || arg.charAt(0) != '-') {
                if (arg.isEmpty() || !command.parameter(parameters, arg)) {
                    return null;
                }
                parameters++;
                continue;
            }
            int equals = arg.startsWith("--") ? arg.indexOf('=') : -1;
            if (equals > 0) {
                if (equals == arg.length() - 1 || !command.value(arg.substring(0, equals), arg.substring(equals + 1))) {
                    return null;
                }
            } else if (!command.flag(arg)) {
                // Leave a value that looks like an option to picocli.
                if (i + 1 == args.length
                        || args[i + 1].isEmpty()
                        || args[i + 1].charAt(0) == '-'
                        || !command.value(arg, args[i + 1])) {
                    return null;
                }
                i++;
            }
        }
        return command.complete() ? command : null;
    }
}
