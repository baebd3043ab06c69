package dev.store.server.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The expected permission matrix in {@code who-may-call.txt}, with a line per method and a column for each of
 * {@link CallerKinds#ALL}.
 */
public final class PermissionMatrix {
    private static final String TABLE = "who-may-call.txt";

    private final Map<String, String> lines = new TreeMap<>();

    /** Reads the table. */
    public PermissionMatrix() {
        try (InputStream table = Objects.requireNonNull(PermissionMatrix.class.getResourceAsStream(TABLE), TABLE)) {
            new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> {
                        String[] parts = line.split(" +", 2);
                        lines.put(parts[0], parts[1].strip());
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Describes how the results of a method's callers differ from the table; empty if they match. */
    public String compare(String method, List<Boolean> passed) {
        String seen =
                String.join(" ", passed.stream().map(pass -> pass ? "x" : "-").toList());
        String expected = lines.get(method);
        if (expected == null) {
            return method + " has no line in " + TABLE
                    + ": decide who may call it, add the line, and give the method a rule that enforces it"
                    + " (currently: \"" + method + " " + seen + "\")";
        }
        return expected.equals(seen) ? "" : method + ": " + seen + " (expected: " + expected + ")";
    }

    /** Whether the table delegates all paths under this prefix to another test. */
    public boolean isTestedElsewhere(String path) {
        return path.endsWith("…") && lines.getOrDefault(path, "").startsWith("see ");
    }

    /** The methods of the table that are not in the given list. */
    public List<String> linesWithout(List<String> methods) {
        return lines.keySet().stream()
                .filter(method -> !methods.contains(method))
                .toList();
    }
}
