package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the packages below the entry points have no import cycle. The build's import control rules check only the
 * dependencies between layers.
 */
class PackageCyclesTest {
    private static final Path ROOT = Path.of("src/main/java/dev/store/server");
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?dev\\.store\\.server\\.([a-z0-9.]+)\\.[A-Z]", Pattern.MULTILINE);

    @Test
    void noPackageDependsOnItselfThroughOthers() throws IOException {
        Map<String, Set<String>> imports = imports();
        assertThat(imports.get("service.kv")).contains("core.module");

        // Packages that import none of the remaining ones are removed until only cycles and their users are left.
        boolean removed;
        do {
            removed = imports.values().removeIf(used -> Collections.disjoint(used, imports.keySet()));
        } while (removed);

        assertThat(imports.keySet()).as("packages in or above a cycle").isEmpty();
    }

    private static Map<String, Set<String>> imports() throws IOException {
        Map<String, Set<String>> imports = new TreeMap<>();
        try (Stream<Path> files = Files.walk(ROOT)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = ROOT.relativize(file.getParent()).toString().replace('/', '.');
                Set<String> used = imports.computeIfAbsent(name, _ -> new TreeSet<>());
                IMPORT.matcher(Files.readString(file)).results().forEach(match -> used.add(match.group(1)));
                used.remove(name);
            }
        }
        return imports;
    }
}
