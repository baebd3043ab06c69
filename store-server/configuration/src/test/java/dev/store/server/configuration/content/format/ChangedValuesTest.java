package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which values arrive as they are written, and that the others cause a warning. */
class ChangedValuesTest {
    private static ConfigEntry yaml(String content, boolean secret) {
        return ConfigEntry.newBuilder()
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8(content))
                .setSecret(secret)
                .build();
    }

    private static List<String> warnings(String name, String content, boolean secret) {
        return ChangedValues.in(new EntryName("default", "g", name), yaml(content, secret)).stream()
                .map(ChangedValues.Warning::message)
                .toList();
    }

    private static String resolve(String name, ConfigEntry version, ConfigEntry other) {
        return new PlaceholderResolver("default", any -> other).resolve(new EntryName("default", "g", name), version);
    }

    @Test
    void aNumberThatChangesItsSpellingIsNamedUnlessItIsSecret() {
        for (String value :
                List.of("004217", "0x52908400098527886E0F", "+4930123", "0o17", "007.5", "12e34567", "-0")) {
            String content = "a: 1\nb: [x, {c: " + value + "}]";
            assertThat(warnings("a", content, false)).singleElement().asString().contains("line 2:", value);
            assertThat(warnings("a", content, true))
                    .singleElement()
                    .asString()
                    .contains("line 2:")
                    .doesNotContain(value);
        }
        assertThat(warnings("a", "- 01\n".repeat(1_000), false))
                .singleElement()
                .asString()
                .startsWith("lines 1, 2, 3, 4, 5 and more: ");
        assertThat(warnings("a", "a: True\n---\nb: .5", true))
                .singleElement()
                .asString()
                .startsWith("lines 1, 3: ");
    }

    @Test
    void aSecretThatBeginsWithAYamlIndicatorIsReported() {
        for (String value : List.of("!Xy9abc", "!Xy9 abc", "&Xy9abc", "#Xy9abc", "{Xy9abc}")) {
            assertThat(warnings("a", "\uFEFFa: 🔑🔑\r\nnone:\r\npw: " + value + "\r\n", true))
                    .singleElement()
                    .asString()
                    .startsWith("line 3: ")
                    .doesNotContain("Xy9");
        }
        assertThat(warnings("a", "a: &x b\nc: *x\nd: '!e'\nf: # none\ng: #section\n  h: i\nj:", true))
                .isEmpty();
    }

    @Test
    void tomlNumbersAndSingleBackslashesOfSecretsAreReported() {
        assertThat(warnings(ConfigType.CONFIG_TYPE_TOML, "a = 0x52\nb = +49 # c\nc = 1_000\nd = 10\ne = '0x52'"))
                .singleElement()
                .asString()
                .startsWith("lines 1, 2, 3: ");
        assertThat(warnings(
                        ConfigType.CONFIG_TYPE_PROPERTIES,
                        "a=b\\c\n# \\d\nb=\\\\c\\n\\\n d\nc=\\\\\\d\nd=" + "\\\\".repeat(100_000)))
                .singleElement()
                .asString()
                .startsWith("lines 1, 5: ");
    }

    private static List<String> warnings(ConfigType type, String secret) {
        ConfigEntry version = yaml(secret, true).toBuilder().setType(type).build();
        return ChangedValues.in(new EntryName("default", "g", "a"), version).stream()
                .map(ChangedValues.Warning::message)
                .toList();
    }

    @Test
    void anOrdinaryFileHasNoWarning() {
        String content = """
                port: 8080
                ratios: [0, 0.5, .5, 1.10, -3, 1e3, .inf]
                flags: [True, no, ~]
                defaultMode: 0644
                date: 2024-01-05
                quoted: ["004217", !!str 007, !!int 0x1F]
                007: a key
                text: call +4930123
                dollars: ${HOME} $${a/b} $$$${HOME} $$5
                """;
        assertThat(warnings("a", content, false)).isEmpty();
        assertThat(warnings("a", "port: 5432\nssl: true\npin: '004217'\nnone:\nurl: ${a/b:c}", true))
                .isEmpty();
    }

    @Test
    void doubleDollarsStayInSecretsAndComposeFilesAndAreReportedElsewhere() {
        ConfigEntry other = yaml("v", false);
        String content = "a: pa$${x}z $${g/n} ${g/n} $$$${y}";

        assertThat(resolve("a", yaml(content, true), other)).isEqualTo("a: pa$${x}z ${g/n} v $$$${y}");
        for (String name : List.of("compose.yaml", "docker-compose.prod.yml")) {
            assertThat(resolve(name, yaml(content, false), other)).isEqualTo("a: pa$${x}z ${g/n} v $${y}");
            assertThat(warnings(name, content, false)).isEmpty();
        }
        assertThat(resolve("a", yaml(content, false), other)).isEqualTo("a: pa${x}z ${g/n} v $${y}");
        assertThat(warnings("a", content, false)).singleElement().asString().contains("write $$$${");
        assertThat(warnings("a", "a: x$${g/n}", true))
                .singleElement()
                .asString()
                .contains("gets only one");
        assertThat(resolve("a", yaml("a: ${g/n}", true), yaml("$${x}", false))).isEqualTo("a: ${x}");
    }

    @Test
    void aSecretThatSpringWouldEvaluateIsReported() {
        assertThat(warnings("a", "a: b\nk: 'x#{1+1}y'", true))
                .singleElement()
                .asString()
                .contains("line 2", "@Value")
                .doesNotContain("1+1");
        assertThat(warnings("a", "k: 'x#{1+1}y'", false)).isEmpty();
        assertThat(warnings("a", "# see #{x}\nk: 'x}#{y'", true)).isEmpty();
    }

    @Test
    void aSecretStringKeepsItsSpellingInAnUnquotedPlaceholder() {
        ConfigEntry user = yaml("a: ${g/db:k}", false);
        for (String value : List.of("007", "+4930123", "0x1F", "1.10", "True", "null", "~")) {
            assertThat(resolve("a", user, yaml("k: '" + value + "'", true))).isEqualTo("a: \"" + value + "\"");
        }
        assertThat(resolve("a", user, yaml("k: '5432'", true))).isEqualTo("a: 5432");
        assertThat(resolve("a", user, yaml("k: 1.10", true))).isEqualTo("a: 1.10");
    }

    @Test
    void aPlaceholderInsertsANumberAsItWasWritten() {
        ConfigEntry user = yaml("a: ${g/db:k}\nb: x${g/db:k}", false);

        assertThat(resolve("a", user, yaml("k: 004217", true))).isEqualTo("a: \"004217\"\nb: x004217");
        assertThat(resolve("a", user, yaml("k: 0x1F", false))).isEqualTo("a: 0x1F\nb: x0x1F");
        assertThat(resolve("a", yaml("a: ${g/db:k}", false), yaml("k: {n: [0x1F], on: True}", false)))
                .isEqualTo("a: {\"n\":[31],\"on\":true}");
    }

    @Test
    void onlyASecretThatAParserChangesIsRefused() {
        EntryName name = new EntryName("default", "g", "a");
        for (String value : List.of("004217", "NO", "12:30", "1.10", "!Xy9", "abc #def")) {
            assertThat(ChangedValues.in(name, yaml("k: " + value, true))).anyMatch(ChangedValues.Warning::refused);
            assertThat(ChangedValues.in(name, yaml("k: " + value, false))).noneMatch(ChangedValues.Warning::refused);
        }
        assertThat(ChangedValues.in(name, yaml("a: 'x#{y}${z}'\nb: |\n  c: d #e\nf: 2024-01-05", true)))
                .noneMatch(ChangedValues.Warning::refused);
    }

    @Test
    void aVariableInDotenvIsNotExpanded() {
        String content = "A=1\nB=\"${A}\"\nC=x$A/y\nD='${A}'\nE=${g/n:k}\n# F=${A}\nG=5$ # ${A}\nH=${A:-1}";
        ConfigEntry version = ConfigEntry.newBuilder()
                .setTextType(ConfigType.CONFIG_TYPE_DOTENV)
                .setContent(ByteString.copyFromUtf8(content))
                .build();

        assertThat(ChangedValues.in(new EntryName("default", "g", "a.env"), version))
                .singleElement()
                .extracting(ChangedValues.Warning::message)
                .asString()
                .startsWith("lines 2, 3, 8: Store does not expand");
    }

    @Test
    void aSecretThatACommentCutsOffIsReported() {
        assertThat(warnings("a", "p: abc #def\nq: abc # a remark\nr: 'abc #def'\ns: abc#def", true))
                .singleElement()
                .asString()
                .startsWith("line 1: the rest of an unquoted value");
        assertThat(warnings(ConfigType.CONFIG_TYPE_DOTENV, "p=abc #def")).hasSize(1);
        assertThat(warnings(ConfigType.CONFIG_TYPE_INI, "p=abc ;def")).hasSize(1);
    }
}
