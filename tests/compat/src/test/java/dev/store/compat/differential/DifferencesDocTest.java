package dev.store.compat.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the list of differences against the docs and the tests. {@code -Ddocs.write=true} rewrites the tables in the docs. */
class DifferencesDocTest {
    private static final Path DOCS = Path.of("../../docs/reference");
    private static final Path TESTS = Path.of("src/test/java/dev/store/compat/differential");
    private static final String END = "<!-- end of differences -->";
    private static final Map<String, String> REAL_SERVERS = Map.of(
            "etcd", "etcd",
            "consul", "Consul",
            "eureka", "Eureka",
            "spring", "Config Server",
            "dns", "Consul",
            "zookeeper", "ZooKeeper");

    @Test
    void eachPageHasTheTableOfItsInterface() throws IOException {
        for (String protocol :
                Difference.all().stream().map(Difference::protocol).distinct().toList()) {
            Path page = DOCS.resolve(protocol + ".md");
            String text = Files.readString(page);
            String begin = "<!-- differences: generated from differences.txt -->\n";
            assertThat(text).as("%s", page).containsSubsequence(begin, END);
            int from = text.indexOf(begin) + begin.length();
            int to = text.indexOf(END, from);
            if (Boolean.getBoolean("docs.write")) {
                Files.writeString(page, text.substring(0, from) + table(protocol) + text.substring(to));
            } else {
                assertThat(text.substring(from, to))
                        .as("the table in %s; -Ddocs.write=true rewrites it", page)
                        .isEqualTo(table(protocol));
            }
        }
    }

    @Test
    void aDifferentialTestShowsEachDifference() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(TESTS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(Files.readString(file));
            }
        }
        List<Difference> all = Difference.all();

        assertThat(all).extracting(Difference::id).doesNotHaveDuplicates();
        assertThat(all).extracting(Difference::protocol).isSubsetOf(REAL_SERVERS.keySet());
        assertThat(all.stream().map(Difference::id).filter(id -> sources.indexOf('"' + id + '"') < 0))
                .as("listed differences that no test names")
                .isEmpty();
    }

    private static String table(String protocol) {
        return "\n| " + REAL_SERVERS.get(protocol) + " | Store | Reason |\n|---|---|---|\n"
                + Difference.of(protocol).stream()
                        .map(entry -> "| " + entry.real() + " | " + entry.store() + " | " + entry.reason() + " |\n")
                        .collect(Collectors.joining())
                + "\n";
    }
}
