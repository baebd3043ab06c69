package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.testing.TestProduct;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZooKeeperSettingsTest {
    private static ZooKeeperSettings load(Map<String, String> environment, Map<String, String> flags) {
        return TestProduct.PRODUCT
                .settings(new SettingsSources(null, environment, flags))
                .get(ZooKeeperSettings.class);
    }

    @Test
    void thePortIsOffByDefaultAndOptionalIfItIsAutomatic() {
        assertThat(load(Map.of(), Map.of()).listen()).isEmpty();
        assertThat(load(Map.of(), Map.of("client.listen", "127.0.0.1:7410", "zookeeper.listen", "auto")))
                .extracting(ZooKeeperSettings::listen, ZooKeeperSettings::chosen)
                .containsExactly(Optional.of(new Endpoint("127.0.0.1", 7414)), false);
        assertThat(load(Map.of("STORE_ZOOKEEPER_LISTEN", "0.0.0.0:2181"), Map.of())
                        .chosen())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "zookeeper.listen, 127.0.0.1:7400, other than client.listen",
        "zookeeper.listen, 2181, host:port",
        "zookeeper.namespace, a/b, the name of a namespace",
        "zookeeper.service-paths, services, absolute paths",
        "zookeeper.min-session-timeout, 1m, at most zookeeper.max-session-timeout: 40s"
    })
    void aWrongValueIsNamed(String name, String value, String expected) {
        assertThatThrownBy(() -> load(Map.of(), Map.of(name, value))).hasMessageContainingAll(name, expected);
    }

    @Test
    void variablesThatReleasedBuildsIgnoredAreStillIgnored() {
        assertThat(load(Map.of("STORE_ZOOKEEPER_HOSTS", "old:2181", "STORE_SECRETS_DIR", "/run"), Map.of()))
                .isEqualTo(load(Map.of(), Map.of()));
    }
}
