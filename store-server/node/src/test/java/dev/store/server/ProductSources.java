package dev.store.server;

import dev.store.released.BreakingChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the source files of the product in the checkout, for tests of rules that hold across modules. */
final class ProductSources {
    private ProductSources() {}

    /** The files below {@code src/main/LANGUAGE} of every Maven module in a directory, by their paths below it. */
    static Map<String, Path> of(String directory, String language) throws IOException {
        String root = "/src/main/" + language + "/";
        try (Stream<Path> files = Files.walk(BreakingChanges.checkout().resolve(directory))) {
            return files.filter(file ->
                            file.toString().contains(root) && file.toString().endsWith("." + language))
                    .collect(Collectors.toMap(
                            file -> file.toString().substring(file.toString().lastIndexOf(root) + root.length()),
                            file -> file));
        }
    }
}
