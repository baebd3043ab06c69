package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.testing.TestProduct;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the environment variables of Kubernetes Services are ignored. */
class SettingsSourcesTest {
    private static ServerSettings load(Map<String, String> environment) {
        return TestProduct.PRODUCT.settings(new SettingsSources(null, environment, Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"STORE", "STORE_CLIENT", "STORE_RAFT", "STORE_DNS", "STORE_NODE_1", "STORE_HTTP_LISTEN"})
    void theVariablesOfAKubernetesServiceAreIgnored(String service) {
        Map<String, String> environment = new HashMap<>(Map.of("STORE_CLUSTER_NAME", "shop"));
        Map.of(
                        "_SERVICE_HOST", "10.0.0.11",
                        "_SERVICE_PORT", "7400",
                        "_SERVICE_PORT_GRPC_WEB", "7400",
                        "_PORT", "tcp://10.0.0.11:7400",
                        "_PORT_7400_TCP", "tcp://10.0.0.11:7400",
                        "_PORT_7400_TCP_PROTO", "tcp",
                        "_PORT_7400_TCP_PORT", "7400",
                        "_PORT_53_UDP_ADDR", "fd00::11",
                        "_PORT_9_SCTP", "sctp://[fd00::11]:9")
                .forEach((suffix, value) -> environment.put(service + suffix, value));

        assertThat(load(environment).cluster().name()).isEqualTo("shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\"\""})
    void anEmptyVariableIsRefusedForEverySetting(String empty) {
        assertThat(TestProduct.PRODUCT.catalog().settings())
                .allSatisfy(setting -> assertThatThrownBy(() -> load(Map.of(setting.environmentName(), empty)))
                        .hasMessageContaining(setting.environmentName() + ": set but empty"));
    }

    @Test
    void aPortThatAUserSetsIsStillReported() {
        assertThatThrownBy(() -> load(Map.of("STORE_CLIENT_PORT", "7400")))
                .hasMessageContaining("STORE_CLIENT_PORT: unknown environment variable");
    }

    /** Kubernetes would overwrite such a setting. */
    @Test
    void noSettingHasTheNameOfAServiceVariable() {
        assertThat(TestProduct.PRODUCT.catalog().settings())
                .noneMatch(setting -> setting.environmentName().matches(".*_(PORT|SERVICE_HOST)"));
    }
}
