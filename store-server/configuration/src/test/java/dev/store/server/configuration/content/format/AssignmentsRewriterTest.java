package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.format.Assignments;
import dev.store.api.format.SyntaxException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.JsonNodeFactory;

/** Tests placeholders in INI and dotenv content. */
class AssignmentsRewriterTest {
    private static final ConfigType INI = ConfigType.CONFIG_TYPE_INI;
    private static final ConfigType DOTENV = ConfigType.CONFIG_TYPE_DOTENV;

    /** In the content, {@code ${g/v:k}} is the value, and {@code ${g/base}} a dotenv entry. */
    private static String resolve(ConfigType type, String content, String value) {
        Map<String, ConfigEntry> entries = Map.of(
                "v",
                ConfigEntry.newBuilder()
                        .setType(ConfigType.CONFIG_TYPE_JSON)
                        .setContent(ByteString.copyFromUtf8(JsonNodeFactory.instance
                                .objectNode()
                                .put("k", value)
                                .toString()))
                        .build(),
                "base",
                ConfigEntry.newBuilder()
                        .setTextType(DOTENV)
                        .setContent(ByteString.copyFromUtf8("BASE=${g/v:k}"))
                        .build());
        return new PlaceholderResolver("default", name -> entries.get(name.name()))
                .resolve(new EntryName("default", "g", "self"), type, content);
    }

    @Test
    void aValueKeepsItsQuotesIfThatIsSafe() {
        String content = "A=x${g/v:k} # c\nB=\"${g/v:k}\"\nC='${g/v:k}'\nD=${HOME}$${g/v}";

        assertThat(resolve(DOTENV, content, "1")).isEqualTo("A=x1 # c\nB=\"1\"\nC='1'\nD=${HOME}${g/v}");
        assertThat(resolve(DOTENV, content, "a #b")).startsWith("A=\"xa #b\" # c\nB=\"a #b\"\nC='a #b'\n");
        assertThat(resolve(DOTENV, content, "$(id)")).startsWith("A='x$(id)' # c\nB='$(id)'\nC='$(id)'\n");
        assertThat(resolve(INI, content, "a b")).startsWith("A=xa b # c\nB=\"a b\"\nC='a b'\n");
        assertThat(resolve(INI, content, "a ;b")).startsWith("A=\"xa ;b\" # c\n");
    }

    @Test
    void placeholdersOutsideValuesAddNoKeysExceptAsAnInclude() {
        assertThat(resolve(DOTENV, "${g/base}\n# ${g/v:k}\n", "a\nB=1")).isEqualTo("BASE=\"a\\nB=1\"\n# a B=1\n");
        assertThat(resolve(INI, "[${g/v:k}]", "db")).isEqualTo("[db]");
        assertThatThrownBy(() -> resolve(INI, "[${g/v:k}]", "a]\n[b"))
                .hasMessageContaining("cannot be inserted safely");
    }

    @Test
    void otherFormatsReadValuesAndIncludeTheWholeAsText() {
        assertThat(resolve(ConfigType.CONFIG_TYPE_YAML, "a: ${g/base:BASE}\nb: ${g/base}", "x: y"))
                .isEqualTo("a: \"x: y\"\nb: \"BASE=\\\"x: y\\\"\"");
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIG_TYPE_INI", "CONFIG_TYPE_DOTENV"})
    void anyValueIsReadBackUnchanged(ConfigType type) throws SyntaxException {
        long seed = Long.getLong("store.seed", 48);
        Random random = new Random(seed);
        String alphabet = "an \t\n\r\"'\\#;=:$`[]é";
        for (int i = 0; i < 3_000; i++) {
            StringBuilder value = new StringBuilder();
            random.ints(random.nextInt(7), 0, alphabet.length()).forEach(at -> value.append(alphabet.charAt(at)));
            String quote = List.of("", "\"", "'").get(random.nextInt(3));
            String content =
                    "A=1\nB = " + quote + "${g/v:k}" + quote + (random.nextBoolean() ? " #'\"" : "") + "\nC='2'";
            try {
                assertThat(Assignments.parse(type, resolve(type, content, value.toString()))
                                .tree())
                        .as("seed %d", seed)
                        .isEqualTo(Map.of("A", "1", "B", value.toString(), "C", "2"));
            } catch (StoreException e) {
                assertThat(type).as("seed %d", seed).isEqualTo(INI);
                assertThat(value).as("seed %d", seed).containsAnyOf("\n", "\r");
            }
        }
    }
}
