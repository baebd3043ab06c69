package dev.store.server.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares this build with released versions, for compatibility tests. The lists in {@code src/test/resources/released}
 * have one line for each item, such as a setting or a metric, that a released commit offered. With
 * {@code -Dreleased.record}, the items of this build are added to a list. Do that once, when a commit is released.
 */
public final class ReleasedLists {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "released");

    private ReleasedLists() {}

    /** Returns the lines of a list that this build no longer offers. */
    public static List<String> missing(String file, Collection<String> now) {
        Path path = DIRECTORY.resolve(file);
        try {
            if (System.getProperty("released.record") != null) {
                Set<String> all = new TreeSet<>(now);
                if (Files.exists(path)) {
                    all.addAll(Files.readAllLines(path));
                }
                Files.write(path, all);
            }
            return Files.readAllLines(path).stream()
                    .filter(line -> !now.contains(line))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + path, e);
        }
    }
}
