package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.get;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.SharesNode;
import org.junit.jupiter.api.Test;

/** Tests INI and dotenv entries, and that they do not break what released clients do. */
@SharesNode
class TextTypesTest extends OneConfigNode {
    private static final ConfigType TEXT = ConfigType.CONFIG_TYPE_TEXT;
    private static final ConfigType DOTENV = ConfigType.CONFIG_TYPE_DOTENV;

    private ConfigDraft.Builder guessed(String content) {
        return text(entry("a.env"), content).setGuessedType(DOTENV);
    }

    @Test
    void theJavaClientReadsTheValuesAndReleasedClientsSeeText() {
        try (StoreClient client = node.connect()) {
            client.config()
                    .publish(Draft.of(entry("a"), "[db]\nport = 5432").as(ConfigFormat.INI))
                    .join();

            ConfigVersion plain = client.config().get(entry("a")).join();
            assertThat(plain.format()).isEqualTo(ConfigFormat.INI);
            assertThat(plain.values().integer("db.port", 0)).isEqualTo(5432);
            assertThat(client.config().structured(entry("a")).join().json()).isEqualTo("{\"db\":{\"port\":\"5432\"}}");
        }
        assertThat(get(node, entry("a")).getType()).isEqualTo(TEXT);
    }

    @Test
    void aChosenFormatRejectsMalformedContentInLaterVersionsToo() {
        publish(node, typed(entry("a.env"), DOTENV, "A=1"));

        assertThat(refused(ErrorCode.CONTENT_MALFORMED, () -> publish(node, guessed("A=1\nB='2"))))
                .hasMessageContaining("line 2, column 3");
    }

    @Test
    void aGuessedFormatNeverFailsAPublication() {
        publish(node, guessed("A=1"));
        assertThat(publish(node, guessed("A='1")).getWarningsList())
                .singleElement()
                .asString()
                .contains("line 1, column 3", "is text");
        publish(node, text(entry("a.env"), "A=2").setKeepType(true));

        assertThat(history(entry("a.env")))
                .extracting(ConfigEntry::getTextType, ConfigEntry::getGuessedType)
                .containsExactly(tuple(DOTENV, DOTENV), tuple(TEXT, DOTENV), tuple(DOTENV, DOTENV));
    }

    @Test
    void anExistingEntryKeepsItsFormatUntilAnotherIsChosen() {
        publish(node, text(entry("a.env"), "A=1"));
        assertThat(publish(node, guessed("A=1")).getOutcomes(0).getChanged()).isFalse();

        publish(node, typed(entry("a.env"), DOTENV, "A=1"));
        publish(node, typed(entry("a.env"), ConfigType.CONFIG_TYPE_PROPERTIES, "A=1"));
        assertThat(publish(node, guessed("A=1")).getOutcomes(0).getChanged()).isFalse();

        config(node)
                .rollback(ConfigRollbackRequest.newBuilder()
                        .setKey(key(entry("a.env")))
                        .setToVersion(2)
                        .build());
        assertThat(get(node, entry("a.env")).getTextType()).isEqualTo(DOTENV);
    }

    @Test
    void aSchemaChecksTheValues() {
        publish(node, guessed("A=1"));
        config(node)
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setGroup(group)
                        .setSchema(ByteString.copyFromUtf8("{\"required\": [\"A\"]}"))
                        .build());

        refused(ErrorCode.SCHEMA_VIOLATED, () -> publish(node, guessed("B=1")));
        refused(ErrorCode.CONTENT_MALFORMED, () -> publish(node, guessed("A='1")));
    }
}
