package dev.store.cli;

import dev.store.api.internal.EditDistance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** Computes the "Did you mean" suggestions for an unknown command or option. */
final class Suggestions {
    /** Maps the command names of other tools to the equivalent Store commands. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("list", "range"),
            Map.entry("ls", "range"),
            Map.entry("scan", "range"),
            Map.entry("keys", "range"),
            Map.entry("set", "put"),
            Map.entry("write", "put"),
            Map.entry("read", "get"),
            Map.entry("cat", "get"),
            Map.entry("delete", "del"),
            Map.entry("remove", "del"),
            Map.entry("rm", "del"),
            Map.entry("subscribe", "watch"),
            Map.entry("transaction", "txn"),
            Map.entry("discover", "service"),
            Map.entry("up", "cluster start"),
            Map.entry("start", "cluster start"),
            Map.entry("stop", "cluster stop"),
            Map.entry("restart", "cluster restart"),
            Map.entry("backup", "snapshot save"),
            Map.entry("restore", "snapshot restore"),
            Map.entry("health", "status"));

    private Suggestions() {}

    /** Returns up to two subcommands or options that are closest to the unknown word. */
    static List<String> of(CommandSpec command, String word) {
        String typed = word.toLowerCase(Locale.ROOT);
        String synonym = command.parent() == null ? SYNONYMS.get(typed) : null;
        if (synonym != null) {
            return List.of(synonym);
        }
        List<String> names = new ArrayList<>(
                typed.startsWith("-")
                        ? command.optionsMap().keySet()
                        : command.subcommands().keySet());
        int maxDistance = Math.max(1, typed.length() / 3);
        names.removeIf(name ->
                EditDistance.between(typed, name) > maxDistance && !(typed.length() > 2 && name.startsWith(typed)));
        names.sort(Comparator.<String>comparingInt(name -> EditDistance.between(typed, name))
                .thenComparing(name -> name));
        return names.isEmpty()
                ? names
                : names.stream()
                        .filter(name -> EditDistance.between(typed, name) == EditDistance.between(typed, names.get(0)))
                        .limit(2)
                        .toList();
    }
}
