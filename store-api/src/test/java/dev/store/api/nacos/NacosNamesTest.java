package dev.store.api.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the mapping between the names of Nacos and Store. */
class NacosNamesTest {
    @Test
    void publicIsTheDefaultNamespaceAndOtherIdsMayNeedAnAlias() {
        assertThat(NacosNames.namespace("")).contains("default");
        assertThat(NacosNames.namespace("public")).contains("default");
        assertThat(NacosNames.namespace("5f1c-77")).contains("5f1c-77");
        assertThat(NacosNames.namespace("default")).isEmpty();
        assertThat(NacosNames.namespace("Dev_1")).isEmpty();
    }

    @Test
    void everyDataIdIsRestoredFromItsKeyAndLabels() {
        for (String id : List.of("app.yaml", "a.Order:1.0::provider:app", ".hidden", "订单", "x".repeat(256))) {
            ConfigKey key = NacosNames.key("支付", id);
            Map<String, String> labels = NacosNames.labels("支付", id);

            assertThat(key.getName()).matches("[\\w@-][\\w.@-]{0,127}");
            assertThat(labels.values()).allMatch(value -> value.length() <= 255);
            assertThat(NacosNames.dataId(key, labels)).isEqualTo(id);
            assertThat(NacosNames.group(key, labels)).isEqualTo("支付");
        }
        assertThat(NacosNames.configName("a:b")).isEqualTo("a@b");
        assertThat(NacosNames.labels("", "a:b")).isEmpty();
        assertThat(NacosNames.configName("订单")).isNotEqualTo(NacosNames.configName("支付"));
    }

    @Test
    void labelsOfAnotherEntryAreIgnored() {
        assertThat(NacosNames.dataId(NacosNames.key("", "copy"), NacosNames.labels("", "订单")))
                .isEqualTo("copy");
    }

    @Test
    void serviceInTheDefaultGroupKeepsItsName() {
        assertThat(NacosNames.service("DEFAULT_GROUP", "providers:a.B::")).isEqualTo("providers:a.B::");
        assertThat(NacosNames.service("pay", "orders")).isEqualTo("pay@@orders");
        assertThat(NacosNames.service("", "a/" + "b".repeat(500))).hasSize(128).startsWith("a_bbb");
        assertThat(NacosNames.groupedName("orders")).isEqualTo("DEFAULT_GROUP@@orders");
        assertThat(NacosNames.groupedName("pay@@orders")).isEqualTo("pay@@orders");
    }
}
