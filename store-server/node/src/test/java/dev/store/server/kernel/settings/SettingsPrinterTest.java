package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the output of {@code --print-config}. */
class SettingsPrinterTest {
    private static final Map<String, String> FLAGS = Map.of(
            "node.data", "a \"quoted\" # folder",
            "cluster.members", "n1=127.0.0.1:7401/127.0.0.1:7400, n2=127.0.0.1:7411/127.0.0.1:7410",
            "cluster.name", "true",
            // Set explicitly, because the default ports would read back as explicitly configured ones.
            "http.listen", "127.0.0.1:7402",
            "dns.listen", "127.0.0.1:7403");

    @TempDir
    Path directory;

    @Test
    void whatIsPrintedAsYamlReadsBackAsTheSameConfiguration() throws IOException {
        ServerSettings effective = TestProduct.settings(FLAGS);
        Path file = Files.writeString(directory.resolve("store.yaml"), SettingsPrinter.yaml(effective));

        ServerSettings again = TestProduct.PRODUCT.settings(new SettingsSources(file, Map.of(), Map.of()));

        assertThat(records(again)).isEqualTo(records(effective));
    }

    @Test
    void eachValueIsPrintedWithItsOrigin() {
        String yaml = SettingsPrinter.yaml(TestProduct.PRODUCT.settings(
                new SettingsSources(null, Map.of("STORE_LOG_LEVEL", "warn"), Map.of("node.name", "n7"))));

        assertThat(yaml).contains("  name: n7  # --node.name\n");
        assertThat(yaml).contains("  level: warn  # STORE_LOG_LEVEL\n");
        assertThat(yaml).contains("  listen: 127.0.0.1:7400  # default\n");
    }

    @Test
    void jsonNamesEveryKeyWithValueAndOrigin() {
        String json = SettingsPrinter.json(TestProduct.settings(FLAGS));

        assertThat(json)
                .contains("\"node.data\": {\"value\": \"a \\\"quoted\\\" # folder\", \"origin\": \"--node.data\"}");
        for (String name : TestProduct.PRODUCT.catalog().names()) {
            assertThat(json).contains("\"" + name + "\": ");
        }
    }

    private static List<Record> records(ServerSettings settings) {
        return settings.values().catalog().sections().stream()
                .flatMap(section -> section.read(settings.values()).stream())
                .toList();
    }
}
