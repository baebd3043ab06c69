package dev.store.server.service.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.AccessMode;
import dev.store.server.settings.ServerSettings;
import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the warnings about unprotected ports. */
class InsecurePortWarningsTest {
    @Test
    void aLoopbackNodeGetsNoWarning() {
        assertThat(exposure("127.0.0.1:7400", AccessMode.ACCESS_MODE_OFF).problems())
                .isEmpty();
    }

    @Test
    void anExposedNodeWarnsAndNamesTheFix() {
        assertThat(exposure("0.0.0.0:7400", AccessMode.ACCESS_MODE_OBSERVE).problems())
                .satisfiesExactly(
                        open -> assertThat(open)
                                .startsWith("OPEN: any client that can reach 0.0.0.0:7400")
                                .contains("store access mode enforce"),
                        plain -> assertThat(plain).startsWith("NOT ENCRYPTED").contains("tls.mode"));
        assertThat(exposure("0.0.0.0:7400", AccessMode.ACCESS_MODE_ENFORCE).problems())
                .singleElement()
                .asString()
                .startsWith("NOT ENCRYPTED");
    }

    private static InsecurePortWarnings exposure(String listen, AccessMode mode) {
        ServerSettings settings = SettingsLoader.load(new SettingsSources(
                        null, Map.of(), Map.of("client.listen", listen, "client.advertise", "127.0.0.1:7400")))
                .settings();
        return new InsecurePortWarnings(settings, () -> mode);
    }
}
