package dev.store.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        EffectiveSettings effective = SettingsLoader.load(new SettingsSources(null, Map.of(), FLAGS));
        Path file = Files.writeString(directory.resolve("store.yaml"), SettingsPrinter.yaml(effective));

        EffectiveSettings again = SettingsLoader.load(new SettingsSources(file, Map.of(), Map.of()));

        assertThat(again.settings()).isEqualTo(effective.settings());
    }

    @Test
    void eachValueIsPrintedWithItsOrigin() {
        String yaml = SettingsPrinter.yaml(SettingsLoader.load(
                new SettingsSources(null, Map.of("STORE_LOG_LEVEL", "warn"), Map.of("node.name", "n7"))));

        assertThat(yaml).contains("  name: n7  # --node.name\n");
        assertThat(yaml).contains("  level: warn  # STORE_LOG_LEVEL\n");
        assertThat(yaml).contains("  listen: 127.0.0.1:7400  # default\n");
    }

    @Test
    void jsonNamesEveryKeyWithValueAndOrigin() {
        String json = SettingsPrinter.json(SettingsLoader.load(new SettingsSources(null, Map.of(), FLAGS)));

        assertThat(json)
                .contains("\"node.data\": {\"value\": \"a \\\"quoted\\\" # folder\", \"origin\": \"--node.data\"}");
        for (String name : ServerSettings.CATALOG.names()) {
            assertThat(json).contains("\"" + name + "\": ");
        }
    }
}
