package dev.store.server.kernel.settings.parsing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.text.HostPorts;
import dev.store.api.text.SizeText;
import dev.store.api.text.TimeText;
import dev.store.server.kernel.settings.AddressRange;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.InitialMember;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsLoaderTest;
import dev.store.server.testing.Fuzz;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the settings parsers. Any input must be accepted, or rejected with a message that states the expected form.
 * Neither may take long.
 */
class SettingsFuzzTest {
    @Test
    void filesAreTakenOrRefused(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("store.yaml");
        Fuzz.damage(List.of(SettingsLoaderTest.WHOLE_FILE), text -> {
            Files.write(file, text.getBytes(StandardCharsets.UTF_8));
            SettingsErrors errors = new SettingsErrors();
            SettingsFile.read(new SettingsCatalog(List.of()), file, errors);
            try {
                errors.throwIfAny(SettingsException::new);
            } catch (SettingsException e) {
                assertThat(e.getMessage()).contains(file.toString());
            }
        });
    }

    @Test
    void timesAndSizesAreTakenOrRefused() {
        Fuzz.damage(List.of("1h30m", "0.5 s", "90 minutes", "PT5S", "64MiB", "64_000 kB", "1.5GiB"), text -> {
            Duration time = TimeText.parse(text);
            Long size = SizeText.parse(text);
            assertThat(time == null || !time.isNegative()).isTrue();
            assertThat(size == null || size >= 0).isTrue();
        });
    }

    @Test
    void addressesAreTakenOrRefused() {
        refusing(text -> HostPorts.parse(text, 7400), "a.example:1, http://b:2/;[::1]:3 10.0.0.1");
        refusing(Endpoint::parse, "a.example:1", "[::1]:7400", "0.0.0.0:1");
        refusing(InitialMember::parse, "a=a.example:2/a.example:1", "b=[::1]:2/[::1]:1");
        refusing(AddressRange::parse, "10.0.0.0/8", "fd00::1/64", "::ffff:10.0.0.1");
    }

    private static void refusing(Function<String, Object> parser, String... samples) {
        Fuzz.damage(List.of(samples), text -> {
            try {
                assertThat(parser.apply(text)).isNotNull();
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).as("what was expected").isNotBlank();
            }
        });
    }
}
