package dev.store.cli;

import java.util.ArrayList;
import java.util.List;

/** Translates conventional spellings, such as {@code --version} and {@code help}, into Store's commands. */
final class CommandAliases {
    private CommandAliases() {}

    /** Rewrites {@code --version}, {@code -v} and {@code help [COMMAND]}, and returns other arguments unchanged. */
    static String[] expand(String[] args) {
        if (args.length == 0) {
            return args;
        }
        return switch (args[0]) {
            case "--version", "-v", "-V" -> args.length == 1 ? new String[] {"version", "--client"} : args;
            case "help" -> {
                List<String> words = new ArrayList<>(List.of(args).subList(1, args.length));
                words.removeIf(word -> word.startsWith("-"));
                words.add("--help");
                yield words.toArray(new String[0]);
            }
            default -> args;
        };
    }
}
