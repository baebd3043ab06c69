package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Tests that the Helm chart keeps its released values and their defaults. */
class ReleasedChartValuesTest {
    private static final Path CHART = Path.of("../../deploy/helm");

    private final List<String> lines = new ArrayList<>();

    @Test
    void everyReleasedValueKeepsItsDefaultAndItsSchema() throws IOException {
        Load yaml = new Load(LoadSettings.builder().build());
        describe("default", yaml.loadFromString(Files.readString(CHART.resolve("values.yaml"))));
        describe("schema", yaml.loadFromString(Files.readString(CHART.resolve("values.schema.json"))));

        assertThat(ReleasedLists.missing("chart-values.txt", lines)).isEmpty();
    }

    private void describe(String path, Object value) {
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            map.forEach((key, inner) -> describe(key.equals("properties") ? path : path + "." + key, inner));
        } else if (value instanceof List<?> choices && (path.endsWith(".enum") || path.endsWith(".type"))) {
            choices.forEach(choice -> describe(path, choice));
        } else if (!path.endsWith(".additionalProperties")) {
            lines.add(path + " = '" + value + "'");
        }
    }
}
