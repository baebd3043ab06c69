package dev.store.server.kernel.settings.parsing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import dev.store.server.testing.TestProduct;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that every setting of a released version is still accepted with the same meaning. */
class ReleasedSettingsTest {
    @Test
    void everyReleasedSettingIsStillReadInTheSameWay() {
        Set<String> now = TestProduct.PRODUCT.catalog().settings().stream()
                .map(setting -> setting.name() + " " + setting.type().label() + " " + setting.environmentName())
                .collect(Collectors.toSet());

        assertThat(ReleasedLists.missing("settings.txt", now)).isEmpty();
    }

    @Test
    void everyReleasedSettingKeepsItsDefault() {
        Set<String> now = TestProduct.PRODUCT.catalog().settings().stream()
                .map(setting -> setting.name() + " = '" + setting.defaultText() + "'")
                .collect(Collectors.toSet());

        assertThat(ReleasedLists.missing("setting-defaults.txt", now)).isEmpty();
    }
}
