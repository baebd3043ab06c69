package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Tests placeholder substitution in each content format. */
class PlaceholderResolverTest {
    private final Map<String, ConfigEntry> entries = new HashMap<>();

    private void entry(String name, ConfigType type, String content) {
        entries.put(
                name,
                ConfigEntry.newBuilder()
                        .setType(type)
                        .setContent(ByteString.copyFromUtf8(content))
                        .build());
    }

    private String resolve(String content) {
        return resolve(ConfigType.CONFIG_TYPE_TEXT, content);
    }

    private String resolve(ConfigType type, String content) {
        return new PlaceholderResolver("default", name -> entries.get(name.toString()))
                .resolve(new EntryName("default", "g", "self"), type, content);
    }

    private void unresolved(String content, String... words) {
        assertThatThrownBy(() -> resolve(content))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        error -> assertThat(error.code()).isEqualTo(ErrorCode.PLACEHOLDER_UNRESOLVED))
                .hasMessageContainingAll(words);
    }

    @Test
    void aValueThatYaml11WouldReadDifferentlyIsQuoted() {
        entry("g/p", ConfigType.CONFIG_TYPE_PROPERTIES, "pin=0123\ncountry=NO\nport=5432");

        assertThat(resolve(ConfigType.CONFIG_TYPE_YAML, "- ${g/p:pin}\n- ${g/p:country}\n- ${g/p:port}"))
                .isEqualTo("- \"0123\"\n- \"NO\"\n- 5432");
    }

    @Test
    void valuesAreFoundByPathPointerAndWholeContent() {
        entry("g/y", ConfigType.CONFIG_TYPE_YAML, "db: {hosts: [a, b], port: 1}\n'x.y': 2");
        entry("g/p", ConfigType.CONFIG_TYPE_PROPERTIES, "a.b.c=7\na.b=6");
        entry("g/t", ConfigType.CONFIG_TYPE_TEXT, "whole");

        assertThat(resolve("${g/y:db.hosts[1]}")).isEqualTo("b");
        assertThat(resolve("${g/y:/db/hosts/0}")).isEqualTo("a");
        assertThat(resolve("${g/y:x.y}")).isEqualTo("2");
        assertThat(resolve("${g/y:db}")).isEqualTo("{\"hosts\":[\"a\",\"b\"],\"port\":1}");
        assertThat(resolve("${g/p:a.b.c} ${g/p:a.b}")).isEqualTo("7 6");
        assertThat(resolve("<${g/t}>")).isEqualTo("<whole>");
    }

    @Test
    void otherDollarExpressionsAreUnchanged() {
        for (String text :
                new String[] {"", "$", "${", "${}", "${HOME}", "${a b/c}", "${g/n", "$1", "${a/b/c}", "a$$b", "${ä/b}"
                }) {
            assertThat(resolve(text)).isEqualTo(text);
        }
    }

    @Test
    void anEscapedPlaceholderLosesOneDollar() {
        assertThat(resolve("$${g/n:k} $${x}")).isEqualTo("${g/n:k} ${x}");
        entry("g/price", ConfigType.CONFIG_TYPE_TEXT, "5");
        assertThat(resolve("$$${g/price} $$$${g/price} $$${x}")).isEqualTo("$5 $${g/price} $${x}");
    }

    /** Values that would change the surrounding structure if they were inserted without escaping. */
    private static final List<String> NASTY = List.of(
            "a\"b\\c",
            "it's",
            "x: y",
            "# no",
            "- a",
            "*a",
            "&a",
            "{",
            "[1",
            "%",
            "@",
            " lead",
            "trail ",
            "a, b}",
            "]]>",
            "<a>",
            "yes=no",
            "C:\\new",
            "two\nlines\n",
            "tab\there",
            "\u0085",
            "\", \"admin\": \"true",
            "\ud83d\ude00");

    @Test
    void valuesAreEscapedInEveryFormat() throws Exception {
        for (String nasty : NASTY) {
            entry(
                    "g/s",
                    ConfigType.CONFIG_TYPE_JSON,
                    JsonNodeFactory.instance.objectNode().put("v", nasty).toString());
            for (Map.Entry<ConfigType, String> content : Map.of(
                            ConfigType.CONFIG_TYPE_JSON, "{\"\ud83d\ude00\": 1, \"v\": \"<${g/s:v}>\"}",
                            ConfigType.CONFIG_TYPE_YAML, "\ud83d\ude00: 1 # ${g/s:v}\nv: \"<${g/s:v}>\"",
                            ConfigType.CONFIG_TYPE_TOML, "a = 1 # '${g/s:v}\nv = \"<${g/s:v}>\"",
                            ConfigType.CONFIG_TYPE_PROPERTIES, "# ${g/s:v}\nv = <${g/s:v}>\nw=1")
                    .entrySet()) {
                JsonNode tree = tree(content.getKey(), content.getValue());
                assertThat(tree.get("v").asString()).as(content.getValue()).isEqualTo("<" + nasty + ">");
                assertThat(tree.size()).isEqualTo(2);
            }
            assertThat(tree(ConfigType.CONFIG_TYPE_YAML, "v: ${g/s:v}\nw: 1")
                            .get("v")
                            .asString())
                    .isEqualTo(nasty);
            assertThat(tree(ConfigType.CONFIG_TYPE_PROPERTIES, "v=${g/s:v}")
                            .get("v")
                            .asString())
                    .isEqualTo(nasty);
            ContentParser.check(
                    new EntryName("default", "g", "self"),
                    ConfigType.CONFIG_TYPE_XML,
                    ByteString.copyFromUtf8(resolve(
                            ConfigType.CONFIG_TYPE_XML,
                            "<?xml version=\"1.0\"?><a b='${g/s:v}' c=\"${g/s:v}\">${g/s:v}<![CDATA[${g/s:v}]]></a>")));
        }
    }

    private JsonNode tree(ConfigType type, String content) {
        return Objects.requireNonNull(ContentParser.tree(
                new EntryName("default", "g", "self"), type, ByteString.copyFromUtf8(resolve(type, content))));
    }

    @Test
    void withoutQuotesYamlTakesNumbersStructuresAndBlocksAsSuch() {
        entry("g/p", ConfigType.CONFIG_TYPE_PROPERTIES, "port=5432\nhost=db");
        entry("g/y", ConfigType.CONFIG_TYPE_YAML, "# all\na: [1]\nb:\n  c: 2");
        entry("g/pem", ConfigType.CONFIG_TYPE_TEXT, "one\ntwo\n");

        assertThat(resolve(ConfigType.CONFIG_TYPE_YAML, "p: ${g/p:port}\nu: db://${g/p:host}:${g/p:port}/x"))
                .isEqualTo("p: 5432\nu: db://db:5432/x");
        assertThat(resolve(ConfigType.CONFIG_TYPE_YAML, "x: ${g/y}")).isEqualTo("x: {\"a\":[1],\"b\":{\"c\":2}}");
        assertThat(resolve(ConfigType.CONFIG_TYPE_YAML, "${g/y}\n")).isEqualTo("# all\na: [1]\nb:\n  c: 2\n");
        assertThat(tree(ConfigType.CONFIG_TYPE_YAML, "x:\n  ca: |\n    ${g/pem}\n  n: 1")
                        .at("/x/ca")
                        .asString())
                .isEqualTo("one\ntwo\n");
    }

    @Test
    void linesAndFragmentsAreIncluded() {
        entry("g/p", ConfigType.CONFIG_TYPE_PROPERTIES, "a=1\nb=2");
        entry("g/x", ConfigType.CONFIG_TYPE_XML, "<?xml version='1.0'?>\n<b/>");

        assertThat(resolve(ConfigType.CONFIG_TYPE_PROPERTIES, "${g/p}\nc=3")).isEqualTo("a=1\nb=2\nc=3");
        assertThat(resolve(ConfigType.CONFIG_TYPE_XML, "<a>${g/x}</a>")).isEqualTo("<a><b/></a>");
    }

    @Test
    void aValueThatCannotBeEscapedFailsWithItsPlaceholder() {
        entry("g/s", ConfigType.CONFIG_TYPE_JSON, "{\"v\": \"it's\\nbad\"}");

        for (String content : new String[] {"v: '${g/s:v}'", "v: a ${g/s:v}", "v: >\n  ${g/s:v}"}) {
            assertThatThrownBy(() -> resolve(ConfigType.CONFIG_TYPE_YAML, content))
                    .hasMessageContainingAll("${g/s:v} in g/self", "in double quotes");
        }
        assertThatThrownBy(() -> resolve(ConfigType.CONFIG_TYPE_TOML, "v = '${g/s:v}'"))
                .hasMessageContaining("in double quotes");
    }

    @Test
    void valuesMayHoldPlaceholdersThemselves() {
        entry("g/a", ConfigType.CONFIG_TYPE_PROPERTIES, "k=1${g/b:k}");
        entry("g/b", ConfigType.CONFIG_TYPE_PROPERTIES, "k=2${g/c}");
        entry("g/c", ConfigType.CONFIG_TYPE_TEXT, "3");

        assertThat(resolve("${g/a:k}${g/a:k}")).isEqualTo("123123");
    }

    @Test
    void twoKeysOfOneEntryAreNoCycle() {
        entry("g/a", ConfigType.CONFIG_TYPE_PROPERTIES, "x=${g/a:y}\ny=1");

        assertThat(resolve("${g/a:x}")).isEqualTo("1");
    }

    @Test
    void cyclesAreNamed() {
        entry("g/a", ConfigType.CONFIG_TYPE_PROPERTIES, "k=${g/b:k}");
        entry("g/b", ConfigType.CONFIG_TYPE_PROPERTIES, "k=${g/a:k}");

        unresolved("${g/a:k}", "g/a:k -> g/b:k -> g/a:k");
        unresolved("${g/self}", "g/self -> g/self");
    }

    @Test
    void aMissingValueIsNamedWithTheReferringEntry() {
        entry("g/a", ConfigType.CONFIG_TYPE_TEXT, "${g/gone}");

        unresolved("${g/a}", "${g/gone} in g/a");
        unresolved("${g/a:key}", "${g/a:key} in g/self", "key that exists");
    }

    @Test
    void unboundedExpansionIsRejected() {
        entry("g/l0", ConfigType.CONFIG_TYPE_TEXT, "x".repeat(1_000));
        for (int i = 1; i < 10; i++) {
            entry("g/l" + i, ConfigType.CONFIG_TYPE_TEXT, ("${g/l" + (i - 1) + "}").repeat(10));
        }
        unresolved("${g/l9}", "more than");

        for (int i = 1; i < 20; i++) {
            entry("g/d" + i, ConfigType.CONFIG_TYPE_TEXT, "${g/d" + (i + 1) + "}");
        }
        unresolved("${g/d1}", "nested deeper than 16");
    }
}
