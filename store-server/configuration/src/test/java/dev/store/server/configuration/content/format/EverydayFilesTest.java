package dev.store.server.configuration.content.format;

import static dev.store.api.v1.ConfigType.CONFIG_TYPE_JSON;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_YAML;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON with comments and YAML with profile documents in the server's readers of values. */
class EverydayFilesTest {
    private static final EntryName ENTRY = new EntryName("default", "g", "n");
    private static final String COMMENTED = "// a \"quote\n{/* one\r\ntwo */ \"url\": \"http://h/*\",\n\"l\": [1,],}";
    private static final String PROFILES = """
            db: {host: common, port: 007}
            ---
            spring.config.activate.on-profile: test
            db.host: local
            """;

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ConfigEntry entry(ConfigType type, String content) {
        return ConfigEntry.newBuilder().setType(type).setContent(bytes(content)).build();
    }

    private static String resolve(ConfigType type, String content, ConfigEntry target) {
        return new PlaceholderResolver("default", _ -> target).resolve(ENTRY, type, content);
    }

    private static List<JsonSchema.Violation> violations(String yaml) {
        String schema = """
                {"additionalProperties": false,
                 "properties": {"db": {"required": ["port"], "properties": {"host": {"type": "string"}}}}}""";
        return JsonSchema.compile(bytes(schema))
                .violations(Objects.requireNonNull(ContentParser.tree(ENTRY, CONFIG_TYPE_YAML, bytes(yaml))));
    }

    @Test
    void jsonWithCommentsHasStrictValuesAndKeepsItsPositions() {
        assertThat(JsonCache.of(entry(CONFIG_TYPE_JSON, COMMENTED)).toStringUtf8())
                .isEqualTo("{\"url\":\"http://h/*\",\"l\":[1]}");
        SourceMap url = SourceMap.of(CONFIG_TYPE_JSON, bytes(COMMENTED)).find(List.of("url"));
        assertThat(List.of(url.line(), url.column())).containsExactly(3, 8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"[,]", "{,}", "[1,,]", "{\"a\":,}", "{},", "{} /* open", "{} /*/", "[1/**/2]", "// a", "# a\n1"})
    void otherDeviationsFromJsonAreRefused(String json) {
        assertThatThrownBy(() -> ContentParser.check(ENTRY, CONFIG_TYPE_JSON, bytes(json)))
                .hasMessageContaining("expected: well-formed json");
    }

    @Test
    void aValueIsNotInsertedIntoAComment() {
        ConfigEntry target = entry(CONFIG_TYPE_JSON, "{\"v\": \"*/ 1, /*\"} // c");

        assertThat(resolve(CONFIG_TYPE_JSON, "[/* ${g/t:v} */ \"${g/t:v}\"]", target))
                .isEqualTo("[/* ${g/t:v} */ \"*/ 1, /*\"]");
    }

    @Test
    void yamlGetsAJsonEntryWithoutItsCommentsAndAStringAsItIs() {
        ConfigEntry target = entry(CONFIG_TYPE_JSON, "{\"v\": \"[1] // x\",} // c");

        assertThat(resolve(CONFIG_TYPE_YAML, "a: ${g/t}", target)).isEqualTo("a: {\"v\":\"[1] // x\"}");
        assertThat(resolve(CONFIG_TYPE_YAML, "${g/t}", target).strip()).isEqualTo("{\"v\": \"[1] // x\" }");
        assertThat(resolve(CONFIG_TYPE_YAML, "a: ${g/t:v}", target)).isEqualTo("a: \"[1] // x\"");
    }

    @Test
    void aPlaceholderReadsTheCommonValuesOrTheWholeText() {
        ConfigEntry target = entry(CONFIG_TYPE_YAML, PROFILES);

        assertThat(resolve(CONFIG_TYPE_JSON, "\"${g/t:db.host}:${g/t:db.port}\"", target))
                .isEqualTo("\"common:007\"");
        assertThat(resolve(CONFIG_TYPE_YAML, "a: ${g/t}", target)).contains("on-profile");
    }

    @Test
    void releasedClientsStillGetTheDocuments() {
        ConfigEntry sent = new JsonCache().with(entry(CONFIG_TYPE_YAML, PROFILES));

        assertThat(sent.getJson().size()).isZero();
        assertThat(sent.getJsonDocuments().toStringUtf8()).contains("common", "local");
    }

    @Test
    void aSchemaChecksEachProfileDocument() {
        assertThat(violations(PROFILES)).isEmpty();
        assertThat(violations(PROFILES.replace("local", "1"))).singleElement().satisfies(found -> {
            assertThat(found.path()).isEqualTo("/db/host");
            assertThat(found.reason()).endsWith("(with document 2)");
        });
        assertThat(violations(PROFILES.replace("db.host", "db")).getFirst().reason())
                .contains("db is a mapping in one document");
    }

    @Test
    void policiesStayReadableForOlderMembers() {
        assertThat(ContentParser.verbatimTree(ENTRY, CONFIG_TYPE_YAML, bytes(PROFILES)))
                .isNull();
        assertThatThrownBy(() -> ContentParser.verbatimTree(ENTRY, CONFIG_TYPE_JSON, bytes(COMMENTED)))
                .hasMessageContaining("expected: well-formed json");
    }
}
