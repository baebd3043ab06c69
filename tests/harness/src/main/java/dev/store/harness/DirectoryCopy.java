package dev.store.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Copies a directory tree, preserving hard links. */
final class DirectoryCopy {
    private DirectoryCopy() {}

    /**
     * Copies a directory to a path that does not exist yet. Hard links are preserved because a data directory shares
     * most table files between its database and its snapshots, and would otherwise take twice the space.
     */
    static void copy(Path source, Path target) {
        Map<Object, Path> copied = new HashMap<>();
        try (Stream<Path> paths = Files.walk(source)) {
            Files.createDirectories(target.getParent());
            for (Path path : paths.toList()) {
                Path copy = target.resolve(source.relativize(path).toString());
                BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
                Object file = attributes.isRegularFile() ? attributes.fileKey() : null;
                Path first = file == null ? null : copied.putIfAbsent(file, copy);
                if (first == null) {
                    Files.copy(path, copy);
                } else {
                    Files.createLink(copy, first);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy " + source + " to " + target, e);
        }
    }
}
