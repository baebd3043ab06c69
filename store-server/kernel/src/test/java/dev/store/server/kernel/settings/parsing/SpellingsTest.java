package dev.store.server.kernel.settings.parsing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsSources;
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
    private static final SettingsSection SECTION = new SettingsSection("typed");
    private static final Setting<Duration> TIME = SECTION.setting("time", SettingType.duration("0", "365d"), "0", "");
    private static final Setting<Long> SIZE = SECTION.setting("size", SettingType.size("0", "1TiB"), "0", "");
    private static final Setting<Endpoint> ADDRESS = SECTION.setting("address", Endpoint.TYPE, "a:1", "");
    private static final Setting<Boolean> TRUTH = SECTION.setting("truth", SettingType.SWITCH, "false", "");
    private static final Setting<List<String>> LIST =
            SECTION.setting("list", SettingType.listOf("words", Function.identity()), "", "");
    private static final SettingsCatalog CATALOG = new SettingsCatalog(List.of(SECTION));

    @TempDir
    Path directory;

    /**
     * The same table is used to test the Java client, configuration contents, and the options and environment of
     * commands.
     */
    @ParameterizedTest
    @CsvFileSource(files = "../../store-api/src/test/resources/spellings.txt", delimiter = '|', quoteCharacter = '`')
    void fileEnvironmentAndFlagsAcceptTheCommonSpellings(String kind, String typed, String meaning) throws IOException {
        String text = typed.replace("\\n", "\n");
        String yaml = "typed:\n  " + kind + ": \"" + typed.replace("\"", "\\\"") + "\"\n";
        Path file = Files.writeString(directory.resolve("store.yaml"), yaml);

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
        SettingsErrors errors = new SettingsErrors();
        SettingValues values = way.read(CATALOG, errors);
        String value = switch (kind) {
            case "time" -> String.valueOf(values.get(TIME).toMillis());
            case "size" -> String.valueOf(values.get(SIZE));
            case "address" -> String.valueOf(values.get(ADDRESS));
            case "truth" -> String.valueOf(values.get(TRUTH));
            default -> String.join(" ", values.get(LIST));
        };
        errors.throwIfAny(SettingsException::new);
        return value;
    }
}
