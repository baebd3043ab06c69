package dev.store.compat.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A known difference between Store and a real server: one line of {@code differences.txt}.
 *
 * @param protocol the interface, such as {@code consul}
 * @param id the name by which a test refers to the difference
 * @param real what the real server does, in Markdown
 * @param store what Store does, in Markdown
 * @param reason why Store differs, in Markdown
 */
record Difference(String protocol, String id, String real, String store, String reason) {
    static final Path LIST = Path.of("src/test/resources/differential/differences.txt");
    private static final int FIELDS = 5;

    static List<Difference> all() {
        try {
            return Files.readAllLines(LIST).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Difference::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Difference> of(String protocol) {
        return all().stream().filter(entry -> entry.protocol.equals(protocol)).toList();
    }

    private static Difference parse(String line) {
        String[] fields = line.split(" \\| ", -1);
        if (fields.length != FIELDS || List.of(fields).stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException(
                    LIST + ": expected \"interface | id | real server | Store | reason\", found: " + line);
        }
        return new Difference(fields[0], fields[1], fields[2], fields[3], fields[4]);
    }
}
