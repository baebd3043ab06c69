package dev.store.api.configuration;

import dev.store.api.v1.ConfigSubscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records which configuration entries, groups or namespaces have been saved completely in a cache directory. Without
 * this record, an entry that has no file could be one that does not exist or one that was never saved, and an
 * application would start on its defaults.
 *
 * <p>The file {@code .complete} has one line for each entry ({@code group/name}), group ({@code group/}) or whole
 * namespace ({@code /}). Lines are only appended, so instances that share a directory do not lose each other's lines.
 */
final class CacheMarkers {
    private static final String NAMESPACE = "/";

    /** Ends each line, so that a line that a crash has cut off matches nothing. */
    private static final String END = ";";

    private final Path directory;
    private final Path file;

    CacheMarkers(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(".complete");
    }

    static boolean follows(ConfigSubscription subscription, ConfigName name) {
        return subscription.getEntriesCount() + subscription.getGroupsCount() == 0
                || subscription.getGroupsList().contains(name.group())
                || subscription.getEntriesList().contains(name.toKey());
    }

    boolean exist() {
        return Files.exists(file);
    }

    /** Creates the file without lines. */
    void create() {
        append(List.of());
    }

    void add(ConfigSubscription subscription) {
        append(missing(subscription));
    }

    boolean cover(ConfigSubscription subscription) {
        return missing(subscription).isEmpty();
    }

    private List<String> missing(ConfigSubscription subscription) {
        Set<String> lines = read();
        List<String> scopes = Stream.concat(
                        subscription.getGroupsList().stream().map(group -> group + "/"),
                        subscription.getEntriesList().stream()
                                .map(key -> ConfigName.of(key).toString()))
                .toList();
        return (scopes.isEmpty() ? List.of(NAMESPACE) : scopes)
                .stream()
                        .filter(scope -> {
                            String group = scope.substring(0, scope.indexOf('/') + 1);
                            return Collections.disjoint(lines, List.of(scope + END, group + END, NAMESPACE + END));
                        })
                        .map(scope -> scope + END)
                        .toList();
    }

    private Set<String> read() {
        try {
            return exist() ? new HashSet<>(Files.readAllLines(file, StandardCharsets.ISO_8859_1)) : Set.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private void append(List<String> lines) {
        if (lines.isEmpty() && exist()) {
            return;
        }
        try {
            Files.createDirectories(directory);
            Files.writeString(
                    file, "\n" + String.join("\n", lines), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
