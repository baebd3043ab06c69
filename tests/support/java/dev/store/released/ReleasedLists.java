package dev.store.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares this build with the current release. The lists in a module's {@code src/test/resources/released} have one line for each
 * item, such as a setting or a metric, that the release offers. With {@code -Dreleased.record}, a list that passes the comparison is
 * replaced with the items of this build. Do that once, when a commit is released.
 */
public final class ReleasedLists {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "released");

    private ReleasedLists() {}

    /** Returns the lines of a list that this build no longer offers, except those that the changelog lists as breaking changes. */
    public static List<String> missing(String file, Collection<String> now) {
        Set<String> offered = new TreeSet<>(now);
        List<String> gone =
                read(file).stream().filter(line -> !offered.contains(line)).toList();
        List<String> missing = unlisted(file, gone, offered, BreakingChanges.read());
        if (missing.isEmpty() && System.getProperty("released.record") != null) {
            try {
                Files.write(DIRECTORY.resolve(file), offered);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write " + DIRECTORY.resolve(file), e);
            }
        }
        return missing;
    }

    /** The lines of a list. To start a new list, create an empty file. */
    public static List<String> read(String file) {
        try {
            return Files.readAllLines(DIRECTORY.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + DIRECTORY.resolve(file), e);
        }
    }

    /**
     * Returns the changed lines that the changelog does not permit, each with the name that it would have to list. The name of a command
     * or type covers its parts only if it is gone altogether, so a row that mentions {@code store} permits nothing else.
     *
     * @param now the lines of this build
     */
    public static List<String> unlisted(
            String file, Collection<String> changed, Collection<String> now, BreakingChanges changes) {
        Set<String> remaining = now.stream()
                .flatMap(line -> ReleasedNames.of(file, line).stream())
                .collect(Collectors.toSet());
        return changed.stream()
                .filter(line -> {
                    List<String> names = ReleasedNames.of(file, line);
                    return !changes.lists(names.get(0))
                            && names.stream().noneMatch(name -> changes.lists(name) && !remaining.contains(name));
                })
                .map(line -> line + " (no breaking change in CHANGELOG.md names `"
                        + ReleasedNames.of(file, line).get(0) + "`)")
                .toList();
    }
}
