package dev.store.cli.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how values become environment variables, and how those are cached. */
class VariablesTest {
    private static Map<String, String> of(Object values) {
        return Variables.of("g/n", values, "", false);
    }

    @Test
    void nestedKeysAndPropertiesGiveTheSameNames() {
        Map<String, String> expected = Map.of("DB_POOL_SIZE", "10", "DB_HOSTS_0_NAME", "$(a) 'b'\n");

        assertThat(of(Map.of("db", Map.of("pool-size", 10L, "hosts", List.of(Map.of("name", "$(a) 'b'\n"))))))
                .isEqualTo(expected);
        assertThat(of(Map.of("db.pool-size", "10", "db.hosts[0].name", "$(a) 'b'\n")))
                .isEqualTo(expected);
        assertThat(Variables.of("g/n", Map.of("http_proxy", "x"), "APP_", true)).containsOnlyKeys("APP_http_proxy");
    }

    @Test
    void valuesThatCannotBeVariablesAreRejectedByTheirKey() {
        assertThatThrownBy(() -> of(new TreeMap<>(Map.of("a-b", "1", "a.b", "2"))))
                .hasMessageContaining("\"a-b\" and \"a.b\" both give A_B");
        assertThatThrownBy(() -> of(Map.of("a", "x\0"))).hasMessageContaining("\"a\" contains a NUL");
        assertThatThrownBy(() -> of(Map.of("1a", "x"))).hasMessageContaining("use --prefix");
        assertThatThrownBy(() -> of(List.of("x"))).hasMessageContaining("a list");
        assertThat(of(Map.of("a", "x".repeat(Variables.MAX_VARIABLE_BYTES - 3))))
                .hasSize(1);
        assertThatThrownBy(() -> of(Map.of("a", "é".repeat(Variables.MAX_VARIABLE_BYTES / 2))))
                .hasMessageContaining("\"a\" is larger than 128 KiB");
        assertThatThrownBy(() ->
                        Variables.checkTotalSize(of(Map.of("a", Collections.nCopies(11, "x".repeat(100_000))))))
                .hasMessageContaining("1 MiB");
    }

    @Test
    void secretsAreCachedOnlyOnRequest(@TempDir Path directory) {
        List<String> log = new ArrayList<>();
        VariableCache plain = new VariableCache(directory, List.of("g/n"), false, log::add);
        plain.write(Map.of("A", "1\n\"é"), false);
        assertThat(plain.read()).contains(Map.of("A", "1\n\"é"));

        plain.write(Map.of("A", "secret"), true);
        assertThat(directory).isEmptyDirectory();
        assertThat(log).singleElement().asString().contains("--cache-secrets");

        new VariableCache(directory, List.of("g/n"), true, log::add).write(Map.of("A", "secret"), true);
        assertThat(plain.read()).contains(Map.of("A", "secret"));
        assertThat(new VariableCache(directory, List.of("g/other"), true, log::add).read())
                .isEmpty();
    }

    @Test
    void aDamagedCacheIsIgnoredAndReplaced(@TempDir Path directory) throws IOException {
        VariableCache cache = new VariableCache(directory, List.of("g/n"), false, message -> {});
        cache.write(Map.of("A", "1"), false);
        Path file = directory.toFile().listFiles()[0].toPath();
        for (String damaged : List.of("", "{\"A\":", "[]", "{\"A\":null}", "{\"A\":{}}")) {
            Files.writeString(file, damaged);
            assertThat(cache.read()).as(damaged).isEmpty();
        }

        cache.write(Map.of("A", "2"), false);
        assertThat(cache.read()).contains(Map.of("A", "2"));
    }
}
