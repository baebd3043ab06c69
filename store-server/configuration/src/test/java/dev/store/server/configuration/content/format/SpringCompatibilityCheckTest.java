package dev.store.server.configuration.content.format;

import static dev.store.api.v1.ConfigType.CONFIG_TYPE_PROPERTIES;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_YAML;
import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.OneConfigNode;
import dev.store.server.testing.SharesNode;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a schema never silently accepts a value that a Spring application reads differently. */
@SharesNode
class SpringCompatibilityCheckTest extends OneConfigNode {
    private static Optional<String> difference(ConfigType type, String text) {
        ByteString content = ByteString.copyFromUtf8(text);
        return SpringCompatibilityCheck.difference(
                type, content, Objects.requireNonNull(ContentParser.treeIfAny(type, content)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: NO",
                "a: [1, 0123]",
                "a: 12:30",
                "a: 1_000",
                "a: 08",
                "a: 0o17",
                "{a: {}, on: 1}",
                "a: !!int '010'"
            })
    void ambiguousYamlIsFound(String yaml) {
        assertThat(difference(CONFIG_TYPE_YAML, yaml))
                .hasValueSatisfying(text -> assertThat(text).startsWith("in line 1, Spring reads"));
    }

    @Test
    void ordinaryContentHasNoDifference() {
        assertThat(difference(
                        CONFIG_TYPE_YAML,
                        "a: &x ['NO', True, 007, 0x1F, 1.10, 1e3, .inf, ~, !!str on]\n404: *x\nb: 30s"))
                .isEmpty();
        assertThat(difference(CONFIG_TYPE_PROPERTIES, "\uFEFFa = é\\\n  b\n# c\nlist[0]:1\na.b 2"))
                .isEmpty();
    }

    @Test
    void documentsAndListsInPropertiesAreFound() {
        assertThat(difference(CONFIG_TYPE_PROPERTIES, "a=1\n#---\na=2")).isPresent();
        assertThat(difference(CONFIG_TYPE_PROPERTIES, "a[]=1,2")).isPresent();
    }

    @Test
    void inTheGroupOfSpringADifferenceViolatesTheSchema() {
        String entry = "spring/" + group;
        long old = publish(entry, "pin: 0123").getOutcomes(0).getVersion();
        assertThatThrownBy(() -> attachSchema(entry)).hasMessageContaining("Spring reads 0123 as 83");
        publish(entry, "pin: '0123'");
        attachSchema(entry);

        assertThatThrownBy(() -> publish(entry, "country: NO"))
                .hasMessageContaining("Spring reads NO as false (YAML 1.1), but the schema sees \"NO\"; quote it");
        assertThat(config(node)
                        .rollback(ConfigRollbackRequest.newBuilder()
                                .setKey(key(entry))
                                .setToVersion(old)
                                .build())
                        .getOutcomes(0)
                        .getChanged())
                .isTrue();
    }

    @Test
    void inAnotherGroupADifferenceIsAWarning() {
        assertThat(publish(entry("a"), "pin: 0123").getWarningsList())
                .singleElement()
                .asString()
                .contains("will not arrive as written")
                .doesNotContain("Spring");

        assertThat(attachSchema(entry("a")).getWarnings(0)).contains("0123 as 83");
        assertThat(publish(entry("a"), "at: 12:30").getWarnings(0)).startsWith(entry("a") + ": in line 1");
        assertThat(config(node)
                        .startGray(ConfigStartGrayRequest.newBuilder()
                                .setDraft(typed(entry("a"), CONFIG_TYPE_YAML, "on: 1"))
                                .setRule(ConfigGrayRule.newBuilder().setPercent(1))
                                .build())
                        .getWarnings(0))
                .contains("on as true");
    }

    private ConfigPublishResponse publish(String entry, String yaml) {
        return config(node)
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(typed(entry, CONFIG_TYPE_YAML, yaml))
                        .build());
    }

    private ConfigSetSchemaResponse attachSchema(String entry) {
        return config(node)
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setGroup(key(entry).getGroup())
                        .setName(key(entry).getName())
                        .setSchema(ByteString.copyFromUtf8("{\"type\": \"object\"}"))
                        .build());
    }
}
