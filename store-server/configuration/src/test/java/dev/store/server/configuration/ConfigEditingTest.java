package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigBrowseRequest;
import dev.store.api.v1.ConfigBrowseResponse;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigProblem;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSummary;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.server.testing.ConfigCalls;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.SharesNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the calls that an editor needs: validation with positions, and browsing. */
@SharesNode
@Tag("slow")
class ConfigEditingTest extends OneConfigNode {
    private static final String SCHEMA = """
            {"properties": {"db": {"properties": {"port": {"const": 1}}, "additionalProperties": false},
                            "db.port": {"const": "1"},
                            "s": {"items": {"properties": {"n": {"const": 1}}}}}}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "YAML; a: 1|db:|  port: 2; 3; 3",
                "YAML; db:|  port: 1|  prot: 1; 3; 3",
                "YAML; x: &x {n: 2}|s: [{n: 1}, *x]; 1; 8",
                "JSON; {\"a\": [1, {}],| \"db\": {|   \"port\": 2}}; 3; 4",
                "TOML; a = 1|[db]| port = 2; 3; 2",
                "TOML; [[s]]|n = 1|[[s]]|n = 2; 4; 1",
                "PROPERTIES; a=b\\|db.port=3|db.port = 2; 3; 1",
                "INI; a = 1|[db]| port = 2; 3; 2",
                "DOTENV; A='1|2'|export db.port=2; 3; 8",
                "JSON; {|\"a\": ]; 2; 6",
            })
    void aProblemHasItsLineAndColumn(String type, String lines, int line, int column) {
        attachSchema();

        assertThat(validate(entry("a"), ConfigType.valueOf("CONFIG_TYPE_" + type), lines.replace('|', '\n')))
                .extracting(ConfigProblem::getLine, ConfigProblem::getColumn, ConfigProblem::getWarning)
                .containsExactly(tuple(line, column, false));
    }

    @Test
    void everyViolationIsReportedAndAWarningIsNoError() {
        attachSchema();

        assertThat(validate(entry("a"), ConfigType.CONFIG_TYPE_YAML, "db: {port: 2}\ns: [{n: 2}]"))
                .extracting(ConfigProblem::getPath)
                .containsExactlyInAnyOrder("/db/port", "/s/0/n");
        assertThat(validate(entry("a"), ConfigType.CONFIG_TYPE_YAML, "country: NO"))
                .extracting(ConfigProblem::getWarning)
                .containsExactly(true);
        assertThat(validate(entry("a"), ConfigType.CONFIG_TYPE_YAML, "db: {port: 1}"))
                .isEmpty();
        assertThat(validate(entry("a"), ConfigType.CONFIG_TYPE_TEXT, "words")).hasSize(1);
    }

    @Test
    void oversizedContentIsRefused() {
        refused(
                ErrorCode.TOO_LARGE,
                () -> validate(entry("a"), ConfigType.CONFIG_TYPE_TEXT, "x".repeat(Limits.CONFIG_CONTENT_BYTES + 1)));
    }

    @Test
    void browsingPagesThroughEntriesAndIncludesThoseWithOnlyACanaryVersion() {
        publish(node, text(entry("a"), "1"), text(entry("Big"), "1"), text(entry("gone"), "1"));
        config(node)
                .delete(ConfigDeleteRequest.newBuilder()
                        .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry("gone"))))
                        .build());
        config(node)
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setDraft(text(entry("new"), "1"))
                        .setRule(ConfigGrayRule.newBuilder().setPercent(5))
                        .build());
        ConfigBrowseRequest.Builder request = ConfigBrowseRequest.newBuilder().setGroup(group);

        ConfigBrowseResponse first =
                config(node).browse(request.clone().setLimit(2).build());
        assertThat(names(first)).containsExactly("Big", "a");
        assertThat(first.getMore()).isTrue();
        assertThat(first.getGroups(0).getEntries()).isEqualTo(3);
        ConfigBrowseResponse second =
                config(node).browse(request.clone().setAfter(key(entry("a"))).build());
        assertThat(second.getEntriesList())
                .extracting(ConfigSummary::getGrayVersion)
                .containsExactly(1L);
        assertThat(second.getEntries(0).getRevision())
                .isGreaterThan(first.getEntries(0).getRevision())
                .isEqualTo(second.getEntries(0).getEntry().getRevision());
        assertThat(names(config(node).browse(request.clone().setContains("/bI").build())))
                .containsExactly("Big");
        assertThat(names(config(node).browse(request.setDeleted(true).build()))).contains("gone");
        ConfigHistoryResponse history = config(node)
                .history(ConfigHistoryRequest.newBuilder()
                        .setKey(key(entry("new")))
                        .build());
        assertThat(history.getGray().getRule().getPercent()).isEqualTo(5);
    }

    @Test
    void aCanaryReleaseIsReplacedOnlyIfItHasTheExpectedVersion() {
        ConfigStartGrayRequest.Builder start = ConfigStartGrayRequest.newBuilder()
                .setDraft(text(entry("a"), "1"))
                .setRule(ConfigGrayRule.newBuilder().setPercent(5))
                .setExpectedGrayVersion(0);
        long first = config(node).startGray(start.build()).getVersion();

        refused(ErrorCode.VERSION_CONFLICT, () -> config(node).startGray(start.build()));
        start.setDraft(text(entry("a"), "2")).setExpectedGrayVersion(first);
        assertThat(config(node).startGray(start.build()).getVersion()).isEqualTo(first + 1);
    }

    private static List<String> names(ConfigBrowseResponse response) {
        return response.getEntriesList().stream()
                .map(summary -> summary.getEntry().getKey().getName())
                .toList();
    }

    @Test
    void aSchemaIsReplacedOrDeletedOnlyAtItsExpectedRevision() {
        ConfigSetSchemaRequest.Builder set = ConfigSetSchemaRequest.newBuilder()
                .setGroup(group)
                .setSchema(ByteString.copyFromUtf8(SCHEMA))
                .setExpectedRevision(0);
        long revision = config(node).setSchema(set.build()).getHeader().getRevision();
        ConfigDeleteSchemaRequest.Builder delete =
                ConfigDeleteSchemaRequest.newBuilder().setGroup(group);

        assertThatThrownBy(() -> config(node).setSchema(set.build())).hasMessageContaining("ABORTED");
        assertThatThrownBy(() -> config(node)
                        .deleteSchema(delete.setExpectedRevision(revision - 1).build()))
                .hasMessageContaining("ABORTED");
        config(node).deleteSchema(delete.setExpectedRevision(revision).build());
    }

    @Test
    void onlyADryRunCanAssumeThatASchemaIsGone() {
        attachSchema();
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigMessages.typed(entry("a"), ConfigType.CONFIG_TYPE_YAML, "db: {port: 2}"))
                .addAssumedSchemas(ConfigSchema.newBuilder().setGroup(group));

        assertThatThrownBy(() -> config(node).publish(request.build())).hasMessageContaining("only in a dry run");
        assertThat(config(node)
                        .publish(request.setDryRun(true).build())
                        .getOutcomes(0)
                        .getChanged())
                .isTrue();
    }

    private void attachSchema() {
        config(node)
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setGroup(group)
                        .setSchema(ByteString.copyFromUtf8(SCHEMA))
                        .build());
    }

    private List<ConfigProblem> validate(String entry, ConfigType type, String content) {
        return config(node)
                .validate(ConfigValidateRequest.newBuilder()
                        .setKey(key(entry))
                        .setType(type)
                        .setContent(ByteString.copyFromUtf8(content))
                        .build())
                .getProblemsList();
    }

    @Test
    void aRepeatedPropertyIsPublishedWithAWarning() {
        String content = "fee=1\nf\\u0065e: 2";
        assertThat(validate(entry("a"), ConfigType.CONFIG_TYPE_PROPERTIES, content))
                .extracting(ConfigProblem::getWarning)
                .containsExactly(true);
        assertThat(ConfigCalls.publish(
                                node(), ConfigMessages.typed(entry("a"), ConfigType.CONFIG_TYPE_PROPERTIES, content))
                        .getWarnings(0))
                .contains("\"fee\" is repeated");
    }
}
