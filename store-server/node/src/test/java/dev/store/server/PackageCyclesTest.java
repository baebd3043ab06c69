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
import org.junit.jupiter.api.Test;

/** Checks that the packages of the server have no import cycle. Maven rules out only cycles between modules. */
class PackageCyclesTest {
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?dev\\.store\\.server\\.([a-z0-9.]+)\\.[A-Z]", Pattern.MULTILINE);

    @Test
    void noPackageDependsOnItselfThroughOthers() throws IOException {

        Map<String, Set<String>> imports = imports();
        assertThat(imports.get("keys.kv")).contains("kernel.module");

        // Packages that import none of the remaining ones are removed until only cycles and their users are left.
        boolean removed;
        do {
            removed = imports.values().removeIf(used -> Collections.disjoint(used, imports.keySet()));
        } while (removed);

        assertThat(imports.keySet()).as("packages in or above a cycle").isEmpty();
    }

    private static Map<String, Set<String>> imports() throws IOException {
        Map<String, Set<String>> imports = new TreeMap<>();
        for (var source : ProductSources.of("store-server", "java").entrySet()) {
            String name = Path.of("dev/store/server")
                    .relativize(Path.of(source.getKey()).getParent())
                    .toString()
                    .replace('/', '.');
            Set<String> used = imports.computeIfAbsent(name, _ -> new TreeSet<>());
            IMPORT.matcher(Files.readString(source.getValue())).results().forEach(match -> used.add(match.group(1)));
            used.remove(name);
        }
        return imports;
    }
}
