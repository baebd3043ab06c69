package dev.store.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests the accepted spellings of durations, sizes and addresses in settings. */
class SpellingsTest {
    private static final Section SECTION = new Section("typed");
    private static final Setting<Duration> TIME = SECTION.setting("time", Kind.duration("0", "365d"), "0", "");
    private static final Setting<Long> SIZE = SECTION.setting("size", Kind.size("0", "1TiB"), "0", "");
    private static final Setting<Endpoint> ADDRESS = SECTION.setting("address", Endpoint.TYPE, "a:1", "");
    private static final Setting<Boolean> TRUTH = SECTION.setting("truth", Kind.SWITCH, "false", "");
    private static final Setting<List<String>> LIST =
            SECTION.setting("list", Kind.listOf("words", Function.identity()), "", "");
    private static final Catalog CATALOG = new Catalog(List.of(SECTION));

    @TempDir
    Path folder;

    /**
     * The same table is used to test the Java client, configuration contents, and the options and environment of
     * commands.
     */
    @ParameterizedTest
    @CsvFileSource(files = "../store-api/src/test/resources/spellings.txt", delimiter = '|', quoteCharacter = '`')
    void fileEnvironmentAndFlagsReadValuesAsEverybodyDoes(String kind, String typed, String meaning)
            throws IOException {
        String text = typed.replace("\\n", "\n");
        String yaml = "typed:\n  " + kind + ": \"" + typed.replace("\"", "\\\"") + "\"\n";
        Path file = Files.writeString(folder.resolve("store.yaml"), yaml);

        for (SettingsSources way : List.of(
                new SettingsSources(file, Map.of(), Map.of()),
                new SettingsSources(
                        null, Map.of("STORE_TYPED_" + kind.toUpperCase(java.util.Locale.ROOT), text), Map.of()),
                new SettingsSources(null, Map.of(), Map.of("typed." + kind, text)))) {
            if (meaning.equals("-")) {
                assertThatThrownBy(() -> read(kind, way)).hasMessageContaining("expected: ");
            } else {
                assertThat(read(kind, way)).isEqualTo(meaning);
            }
        }
    }

    private static String read(String kind, SettingsSources way) {
        Problems problems = new Problems();
        Values values = way.read(CATALOG, problems);
        String value =
                switch (kind) {
                    case "time" -> String.valueOf(values.get(TIME).toMillis());
                    case "size" -> String.valueOf(values.get(SIZE));
                    case "address" -> String.valueOf(values.get(ADDRESS));
                    case "truth" -> String.valueOf(values.get(TRUTH));
                    default -> String.join(" ", values.get(LIST));
                };
        problems.throwIfAny(SettingsException::new);
        return value;
    }
}
