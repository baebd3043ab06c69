package dev.store.server.kernel.settings.parsing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.store.server.kernel.settings.AddressRange;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsPrinter;
import dev.store.server.kernel.settings.SettingsReference;
import dev.store.server.kernel.settings.SettingsSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that declaring a setting of any type is enough to get its parsing, errors, help and documentation. */
class SettingsSectionTest {
    private static final SettingsCatalog CATALOG = new SettingsCatalog(List.of(Sample.SECTION));

    @TempDir
    Path directory;

    record Sample(
            String name,
            Path directory,
            String colour,
            int number,
            long count,
            long size,
            Duration pause,
            Endpoint listen,
            Optional<Endpoint> other,
            boolean on,
            List<AddressRange> from) {

        static final SettingsSection SECTION = new SettingsSection("sample");
        static final Setting<String> NAME = SECTION.setting("name", SettingType.NAME, "a", "Its name.");
        static final Setting<Path> DIRECTORY = SECTION.setting("folder", SettingType.DIRECTORY, "here", "Its folder.");
        static final Setting<String> COLOUR =
                SECTION.setting("colour", SettingType.oneOf("red", "blue"), "red", "Its colour.");
        static final Setting<Integer> NUMBER = SECTION.setting("number", SettingType.number(1, 9), "5", "A digit.");
        static final Setting<Long> COUNT =
                SECTION.setting("count", SettingType.atLeast(10).or("0", "none"), "0", "How many there are.");
        static final Setting<Long> SIZE =
                SECTION.setting("size", SettingType.size("1KiB", "1MiB"), "4KiB", "How large.");
        static final Setting<Duration> PAUSE =
                SECTION.setting("the-pause", SettingType.duration("1s", "1h"), "1m", "How long.");
        static final Setting<Endpoint> LISTEN =
                SECTION.setting("listen", Endpoint.TYPE, "127.0.0.1:1", "Where it listens.");
        static final Setting<Optional<Endpoint>> OTHER =
                SECTION.setting("other", SettingType.optional(Endpoint.TYPE), "", "Another place.");
        static final Setting<Boolean> ON = SECTION.setting("on", SettingType.SWITCH, "false", "Whether it is on.");
        static final Setting<List<AddressRange>> FROM =
                SECTION.setting("from", SettingType.listOf("ranges", AddressRange::parse), "", "Who may come.");

        Sample(SettingValues values) {
            this(
                    values.get(NAME),
                    values.get(DIRECTORY),
                    values.get(COLOUR),
                    values.get(NUMBER),
                    values.get(COUNT),
                    values.get(SIZE),
                    values.get(PAUSE),
                    values.get(LISTEN),
                    values.get(OTHER),
                    values.get(ON),
                    values.get(FROM));
        }
    }

    @Test
    void itIsReadFromFileEnvironmentAndFlags() throws IOException {
        Path file = file("""
                sample:
                  name: b
                  folder: /srv/b
                  colour: BLUE
                  number: 7
                  count: 12
                  from: [10.0.0.0/8, "::1"]
                """);
        Map<String, String> environment = Map.of("STORE_SAMPLE_THE_PAUSE", "1m30s", "STORE_SAMPLE_SIZE", "8KiB");
        Map<String, String> flags = Map.of("sample.on", "true", "sample.listen", "a:2", "sample.other", "b:3");

        assertThat(read(new SettingsSources(file, environment, flags)))
                .isEqualTo(new Sample(
                        "b",
                        Path.of("/srv/b"),
                        "blue",
                        7,
                        12,
                        8192,
                        Duration.ofSeconds(90),
                        new Endpoint("a", 2),
                        Optional.of(new Endpoint("b", 3)),
                        true,
                        List.of(AddressRange.parse("10.0.0.0/8"), AddressRange.parse("::1"))));
    }

    @Test
    void whatIsOutOfBoundsIsNamedWithItsPlaceAndWhatWasExpected() throws IOException {
        Path file = file("""
                sample:
                  name: B
                  folder: ""
                  colour: green
                  number: 10
                  count: 9
                  size: 1GiB
                  the-pause: 2h
                  listen: a
                  on: maybe
                  from: [10.0.0.0/33]
                  nmae: x
                """);
        SettingsSources sources =
                new SettingsSources(file, Map.of("STORE_SAMPLE_COUNT", "3"), Map.of("sample.number", "4000000000"));

        SettingsException refused = catchThrowableOfType(SettingsException.class, () -> read(sources));

        assertThat(refused.problems())
                .containsExactly(
                        file + ":12: unknown key sample.nmae; did you mean sample.name?",
                        file + ":2: sample.name: \"B\" (expected: 1 to 63 characters of a-z, 0-9 and '-', starting with"
                                + " a letter or digit)",
                        file + ":3: sample.folder: \"\" (expected: a directory)",
                        file + ":4: sample.colour: \"green\" (expected: red, blue)",
                        "--sample.number: \"4000000000\" (expected: a whole number, 1 to 9)",
                        "STORE_SAMPLE_COUNT: sample.count: 3 (expected: at least 10, or 0 for none)",
                        file + ":7: sample.size: 1GiB (expected: 1KiB to 1MiB)",
                        file + ":8: sample.the-pause: 2h (expected: 1s to 1h)",
                        file + ":9: sample.listen: \"a\" (expected: host:port)",
                        file + ":10: sample.on: \"maybe\" (expected: true or false)",
                        file + ":11: sample.from: \"10.0.0.0/33\" (expected: 0 to 32 bits after '/')");
    }

    @Test
    void helpDocsAndPrintedSettingsShowItsDeclaration() {
        assertThat(SettingsReference.flags(CATALOG))
                .containsSubsequence(
                        "  --sample.number=NUMBER [5]  1 to 9",
                        "      A digit.",
                        "  --sample.the-pause=DURATION [1m]  1s to 1h",
                        "      How long.");
        assertThat(SettingsReference.markdown(CATALOG))
                .contains("### sample\n")
                .contains("| `sample.the-pause` | duration: 1s to 1h | `1m` | `STORE_SAMPLE_THE_PAUSE` | How long. |\n")
                .contains("| `sample.count` | number: at least 10, or 0 for none | `0` |");
        SettingValues values =
                new SettingsSources(null, Map.of(), Map.of("sample.number", "6")).read(CATALOG, new SettingsErrors());
        assertThat(SettingsPrinter.yaml(values))
                .startsWith("sample:\n  name: a  # default\n")
                .contains("  number: 6  # --sample.number\n");
    }

    private static Sample read(SettingsSources sources) {
        SettingsErrors errors = new SettingsErrors();
        Sample sample = new Sample(sources.read(CATALOG, errors));
        errors.throwIfAny(SettingsException::new);
        return sample;
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("store.yaml"), text);
    }
}
