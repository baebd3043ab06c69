package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests how the variables of the command line configure the starter's client. It never connects. */
class StorePropertiesTest {
    private static StoreClient connect(Map<String, Object> variables) {
        var source = new SystemEnvironmentPropertySource("systemEnvironment", variables);
        return new Binder(ConfigurationPropertySources.from(source))
                .bindOrCreate("store", StoreProperties.class)
                .connect();
    }

    @Test
    void theNamespaceComesFromItsVariable() {
        try (StoreClient client = connect(Map.of("STORE_NAMESPACE", "staging"))) {
            assertThat(client.calls().namespace()).isEqualTo("staging");
        }
    }

    @Test
    void anEmptyValueSelectsNoDefault() {
        assertThatThrownBy(() -> connect(Map.of("STORE_NAMESPACE", ""))).hasMessageContaining("namespace");
        assertThatThrownBy(() -> connect(Map.of("STORE_ENDPOINTS", ""))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> connect(Map.of("STORE_CA", ""))).hasMessageContaining("store.ca: empty");
    }

    @Test
    void aPasswordNeedsTlsOrTheOverride() {
        assertThatThrownBy(() -> connect(Map.of("STORE_ENDPOINTS", "0.0.0.0:1", "STORE_USERNAME", "shop")))
                .hasMessageContaining("STORE_INSECURE_PLAINTEXT");
        connect(Map.of("STORE_ENDPOINTS", "0.0.0.0:1", "STORE_USERNAME", "shop", "STORE_INSECURE_PLAINTEXT", "true"))
                .close();
    }
}
