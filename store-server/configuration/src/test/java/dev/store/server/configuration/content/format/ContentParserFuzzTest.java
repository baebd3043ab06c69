package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.testing.Fuzz;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Fuzzes content validation: any content is quickly accepted or rejected, and accepted content parses consistently. */
class ContentParserFuzzTest {
    private static final EntryName ENTRY = new EntryName("default", "g", "n");

    private static final Map<ConfigType, List<String>> SAMPLES = Map.of(
            ConfigType.CONFIG_TYPE_JSON,
                    List.of(
                            "{\"db\": {\"hosts\": [\"a\", \"b\"], \"port\": 5.10e3, \"on\": true}, \"x\": null, \"é\": \"\\u00e9\"}",
                            "// c \"\n{\"a\": [1, /* d */ \"//\\\"\",],\r\n} /**/"),
            ConfigType.CONFIG_TYPE_YAML,
                    List.of(
                            "base: &b {x: 1, y: ~}\ne: {<<: *b, z: 0x1F}\nlist:\n  - !Ref a\n  - |\n    two\n    lines\n",
                            "--- # one\na: 'it''s'\nb: \"\\t\"\n? [k]\n: >-\n  folded\n  text\n...\n",
                            "a: {b: 1, l: [~]}\n---\nspring: {profiles: [x]}\na: 2\n---\na.b: 03\na: {c: {}}\n"),
            ConfigType.CONFIG_TYPE_TOML,
                    List.of(
                            "a = 1_000\n[db]\nport = 5.10\nat = 2026-01-02T03:04:05Z\n[[s]]\nn = \"x\"\nt = '''\ny'''\ni = {a = [1, 2]}\n"),
            ConfigType.CONFIG_TYPE_PROPERTIES,
                    List.of("# c\na.b = 1\na\\ b:2\nlong = x\\\n   y\nu = \\u00e9\n! d\nk\n"),
            ConfigType.CONFIG_TYPE_XML,
                    List.of(
                            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<a b='1'><!-- c --><c>&lt;x</c><![CDATA[y]]></a>\n"),
            ConfigType.CONFIG_TYPE_INI,
                    List.of("top: 1\n[db] ; c\nport = \"5\\\"\" # d\nflag\nlist =\n  a\n\n  b\r\n!include x\n"),
            ConfigType.CONFIG_TYPE_DOTENV, List.of("# c\nexport A=1 # d\nB='x\\'\ny'\r\nC=\"\\n\\$\"\nD\n${g/n}\n"),
            ConfigType.CONFIG_TYPE_TEXT, List.of("any text\r\n"));

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "UNRECOGNIZED")
    void contentIsAcceptedOrRejected(ConfigType type) {
        Fuzz.damage(Objects.requireNonNull(SAMPLES.get(type)), text -> {
            ByteString content = ByteString.copyFromUtf8(text);
            try {
                ContentParser.check(ENTRY, type, content);
            } catch (StoreException e) {
                assertThat(e).hasMessageContaining("expected: ");
                return;
            }
            assertThat(SourceMap.of(type, content).find(List.of("db", "port")).line())
                    .isPositive();
            if (type != ConfigType.CONFIG_TYPE_XML && type != ConfigType.CONFIG_TYPE_TEXT) {
                JsonNode tree = ContentParser.treeIfAny(type, content);
                if (tree != null) {
                    try {
                        assertThat(JsonContent.parse(tree.toString()).toString())
                                .isEqualTo(tree.toString());
                    } catch (ContentParser.Malformed e) {
                        // A hexadecimal number and a key that is a collection are longer in JSON.
                        assertThat(e).hasMessageMatching("(Number value|Name) length .* exceeds the maximum.*");
                    }
                }
            }
        });
    }

    @Test
    void schemasAreAcceptedOrRejected() {
        Fuzz.damage(
                List.of(
                        "{\"type\": \"object\", \"required\": [\"a\"], \"properties\": {\"a\": {\"type\": \"integer\","
                                + " \"minimum\": 1}, \"b\": {\"$ref\": \"#/$defs/b\"}}, \"$defs\": {\"b\": {\"pattern\": \"^a+$\"}}}"),
                text -> {
                    try {
                        JsonSchema.compile(ByteString.copyFromUtf8(text));
                    } catch (StoreException e) {
                        assertThat(e).hasMessageContaining("expected: ");
                    }
                });
    }

    @Test
    void placeholdersAreReplacedOrRefused() {
        ConfigEntry other = ConfigEntry.newBuilder()
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8("db: {hosts: [a, b], port: 1}\nself: ${g/y:db.port}"))
                .build();
        PlaceholderResolver placeholders =
                new PlaceholderResolver("default", name -> name.toString().equals("g/y") ? other : null);
        Fuzz.damage(List.of("a: ${g/y:db.hosts[1]}\nb: \"${g/y:/db/port}\"\nc: ${g/y:self} $${x} ${HOME}\n"), text -> {
            try {
                placeholders.resolve(ENTRY, ConfigType.CONFIG_TYPE_YAML, text);
            } catch (StoreException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"u", "x", "UFFFFFFFF\""})
    void aBrokenHexadecimalEscapeIsRejected(String escape) {
        ByteString content = ByteString.copyFromUtf8("a: \"\\" + escape);

        assertThatThrownBy(() -> ContentParser.check(ENTRY, ConfigType.CONFIG_TYPE_YAML, content))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("escape");
    }
}
