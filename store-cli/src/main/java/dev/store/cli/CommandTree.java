package dev.store.cli;

import dev.store.cli.command.CommandGroup;
import dev.store.cli.command.Context;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Builds the picocli model of all commands and configures their help output. */
final class CommandTree {
    /** Shared options have at least this order, and are listed under a separate heading. */
    private static final int SHARED_ORDER = 100;

    /** The smallest width that picocli accepts. A narrower terminal wraps the lines itself. */
    private static final int HELP_COLUMNS_MIN = 55;

    private static final int HELP_COLUMNS_MAX = 110;
    private static final String SHARED_SECTION = "sharedOptions";

    private CommandTree() {}

    /** Runs a command line and returns its exit code. */
    static int execute(String[] args, Context context) {
        String[] words = CommandAliases.expand(args);
        // Completion lists all commands.
        return build(context, words.length > 0 && words[0].equals("completion") ? List.of() : List.of(words))
                .execute(words);
    }

    /** Builds the tree with all commands. */
    static CommandLine build(Context context) {
        return build(context, List.of());
    }

    /** Builds the part of the tree that a command line needs. */
    static CommandLine build(Context context, List<String> words) {
        CommandGroup commands = new CommandGroup(new RootCommand(context));
        TopLevelCommands.all().forEach(entry -> commands.add(entry.name(), entry.factory()));
        CommandLine root = commands.build(context, words);
        configure(root, context);
        return root;
    }

    private static void configure(CommandLine root, Context context) {
        root.setColorScheme(Help.defaultColorScheme(context.terminal().colours() ? Ansi.ON : Ansi.OFF));
        root.setUsageHelpWidth(
                Math.max(HELP_COLUMNS_MIN, Math.min(context.terminal().columns(), HELP_COLUMNS_MAX)));
        // Disable picocli's @file expansion, both for our arguments and for those of a child command.
        root.setExpandAtFiles(false);
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setUsageHelpLongOptionsMaxWidth(34);
        root.setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8));
        root.setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8));
        root.setParameterExceptionHandler((e, args) -> UsageError.report(e, args, context));
        root.setExecutionStrategy(parsed -> {
            EmptyArguments.refuse(parsed);
            return new CommandLine.RunLast().execute(parsed);
        });
        root.setExecutionExceptionHandler((e, line, result) -> {
            throw e;
        });
        List<CommandLine> all = new ArrayList<>();
        collect(root, all);
        for (CommandLine command : all) {
            Map<String, CommandLine.IHelpSectionRenderer> sections = command.getHelpSectionMap();
            sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> options(help, false));
            sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, CommandTree::description);
            sections.put(SHARED_SECTION, help -> options(help, true));
            command.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        }
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, TopLevelCommands::render);
        List<String> keys = new ArrayList<>(root.getHelpSectionKeys());
        keys.add(keys.indexOf(UsageMessageSpec.SECTION_KEY_OPTION_LIST) + 1, SHARED_SECTION);
        root.setHelpSectionKeys(keys);
    }

    private static void collect(CommandLine command, List<CommandLine> all) {
        all.add(command);
        for (CommandLine sub : command.getSubcommands().values()) {
            if (!all.contains(sub)) {
                collect(sub, all);
            }
        }
    }

    /** Renders the description. Joins lines that continue a sentence, so that it wraps only at the terminal's width. */
    private static String description(Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        if (usage.description().length == 0) {
            return "";
        }
        String[] paragraphs = String.join("\n", usage.description())
                .replaceAll("(?m)(?<=^\\S.{0,200}[^.:\n])\n(?=\\S)", " ")
                .split("\n", -1);
        return Help.join(
                        help.ansi(),
                        usage.width(),
                        usage.adjustLineBreaksForWideCJKCharacters(),
                        paragraphs,
                        new StringBuilder())
                .toString();
    }

    private static String options(Help help, boolean shared) {
        List<OptionSpec> options = new ArrayList<>();
        for (OptionSpec option : help.commandSpec().options()) {
            if (!option.hidden() && option.order() >= SHARED_ORDER == shared) {
                options.add(option);
            }
        }
        if (options.isEmpty()) {
            return "";
        }
        options.sort(Comparator.comparingInt(OptionSpec::order));
        Help.Layout layout = help.createDefaultLayout(options, List.of(), help.colorScheme());
        layout.addOptions(options, help.createDefaultParamLabelRenderer());
        String heading = shared && hasSpecificOptions(help) ? "Connection and output:" : "Options:";
        return System.lineSeparator() + help.colorScheme().text(heading) + System.lineSeparator() + layout;
    }

    private static boolean hasSpecificOptions(Help help) {
        for (OptionSpec option : help.commandSpec().options()) {
            if (option.order() < SHARED_ORDER) {
                return true;
            }
        }
        return help.commandSpec().options().size() > 1;
    }
}
