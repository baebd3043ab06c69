package dev.store.cli.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;

/** A command with subcommands. Picocli needs longer to build them all than one takes to run, so only those that are needed are built. */
public final class CommandGroup {
    private final Object command;
    private final Map<String, Function<Context, Object>> subcommands = new LinkedHashMap<>();

    public CommandGroup(Object command) {
        this.command = command;
    }

    /**
     * Adds a subcommand.
     *
     * @param name the one in its annotation
     * @param factory creates the command, or its own group
     */
    public CommandGroup add(String name, Function<Context, Object> factory) {
        subcommands.put(name, factory);
        return this;
    }

    /**
     * Builds the model for a command line. If the first word names a subcommand, the model has only that one. Otherwise it has all, for
     * the help and for suggestions.
     */
    public CommandLine build(Context context, List<String> words) {
        CommandLine model = new CommandLine(command);
        boolean one = !words.isEmpty() && subcommands.containsKey(words.getFirst());
        List<String> rest = one ? words.subList(1, words.size()) : List.of();
        subcommands.forEach((name, factory) -> {
            if (!one || name.equals(words.getFirst())) {
                Object subcommand = factory.apply(context);
                model.addSubcommand(
                        name, subcommand instanceof CommandGroup group ? group.build(context, rest) : subcommand);
            }
        });
        return model;
    }
}
