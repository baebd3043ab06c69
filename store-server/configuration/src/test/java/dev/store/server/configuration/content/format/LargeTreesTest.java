package dev.store.server.configuration.content.format;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.OneConfigNode;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.testing.SharesNode;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests small YAML content that aliases expand into a very large tree. */
@SharesNode
class LargeTreesTest extends OneConfigNode {
    /** An anchored string that is referenced many times, like a certificate bundle. */
    private static String bundle(int characters, int uses) {
        return "ca: &ca \"" + "x".repeat(characters) + "\"\nuses: ["
                + String.join(", ", Collections.nCopies(uses, "*ca")) + "]\n";
    }

    private static ConfigEntry yaml(String content) {
        ByteString bytes = ByteString.copyFromUtf8(content);
        return ConfigEntry.newBuilder()
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(bytes)
                .setChecksum(ByteString.copyFrom(Sha256.newDigest().digest(bytes.toByteArray())))
                .build();
    }

    @Test
    void aLongTextThatAliasesRepeatIsRefusedWhenItIsPublished() {
        ConfigDraft.Builder large = typed(entry("ca"), ConfigType.CONFIG_TYPE_YAML, bundle(300_000, 1_500));
        ConfigPublishRequest tried = release(large).toBuilder().setDryRun(true).build();
        ConfigStartGrayRequest gray = ConfigStartGrayRequest.newBuilder()
                .setDraft(large)
                .setRule(ConfigGrayRule.newBuilder().addInstances("i-1"))
                .build();

        assertThat(refused(ErrorCode.CONTENT_MALFORMED, () -> publish(node, large)))
                .hasMessageContaining(String.valueOf(Limits.CONFIG_TREE_BYTES));
        refused(ErrorCode.CONTENT_MALFORMED, () -> config(node).publish(tried));
        refused(ErrorCode.CONTENT_MALFORMED, () -> config(node).startGray(gray));
    }

    @Test
    void aTextThatIsRepeatedAFewTimesIsPublishedAndReadAsATree() {
        publish(node, typed(entry("ca"), ConfigType.CONFIG_TYPE_YAML, bundle(100_000, 10)));

        ConfigEntry read = config(node)
                .get(ConfigGetRequest.newBuilder()
                        .setKey(key(entry("ca")))
                        .setWithJson(true)
                        .build())
                .getEntry();
        assertThat(read.getJson().size()).isBetween(1_100_000, 1_101_000);
    }

    @Test
    void oversizedStoredContentIsReturnedWithoutJson() {
        ConfigEntry stored = yaml(bundle(300_000, 1_500));

        ConfigEntry answered = new JsonCache().with(stored);

        assertThat(answered).isEqualTo(stored);
    }

    @Test
    void convertedJsonIsCachedUpToALimit() {
        JsonCache cache = new JsonCache(10_000);
        ConfigEntry first = yaml("a: 1");
        ByteString json = cache.with(first).getJson();

        assertThat(json.toStringUtf8()).isEqualTo("{\"a\":1}");
        assertThat(cache.with(first.toBuilder().setVersion(7).build()).getJson())
                .isSameAs(json);
        for (int i = 0; i < 100; i++) {
            cache.with(yaml("a: " + i + "x".repeat(1_000)));
        }
        assertThat(cache.heldBytes()).isLessThanOrEqualTo(10_000);
        assertThat(cache.with(first).getJson()).isNotSameAs(json).isEqualTo(json);
    }

    @Test
    void keysThatAreStructuresAreRefusedBeforeTheyAreWrittenOut() {
        String large = "ca: &ca \"" + "x".repeat(300_000) + "\"\n? ["
                + String.join(", ", Collections.nCopies(1_500, "*ca")) + "]\n: 1\n";

        assertThat(JsonCache.of(yaml(large))).isEmpty();
    }

    @Test
    void aSchemaThatForbidsEveryValueNamesTheFirstOnes() throws Exception {
        String rules = String.join(", ", Collections.nCopies(2_000, "{\"type\": \"string\"}"));
        JsonSchema schema = JsonSchema.compile(ByteString.copyFromUtf8("{\"items\": {\"allOf\": [" + rules + "]}}"));
        JsonNode numbers = JsonContent.parse("[" + String.join(",", Collections.nCopies(50_000, "1")) + "]");

        assertThat(schema.violations(numbers))
                .hasSize(100)
                .allMatch(violation -> violation.path().equals("/0"));
    }
}
