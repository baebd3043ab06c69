package dev.store.server.service.configuration.schema;

import com.google.protobuf.ByteString;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DefaultDialectRegistry;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.regex.RegularExpressionFactory;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.RegexText;
import dev.store.server.core.json.LenientJson;
import dev.store.server.service.configuration.format.ContentParser;
import dev.store.server.service.configuration.format.JsonContent;
import dev.store.server.service.configuration.request.ConfigRequests;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * A compiled JSON Schema. References must point inside the schema, so no file or URL is ever read. Patterns use RE2,
 * which runs in linear time.
 */
public final class JsonSchema {
    private static final Set<String> REFERENCES = Set.of("$ref", "$dynamicRef", "$recursiveRef");
    private static final RegularExpressionFactory RE2 = JsonSchema::pattern;

    /**
     * A schema violation.
     *
     * @param path a JSON pointer into the content
     * @param property the missing or unexpected property of the object at that path; empty for other violations
     */
    public record Violation(String path, String reason, String property) {
        public Violation(String path, String reason) {
            this(path, reason, "");
        }
    }

    private final Schema schema;

    private JsonSchema(Schema schema) {
        this.schema = schema;
    }

    /** Compiles a schema. Fails with {@code SCHEMA_MALFORMED} if it is invalid. */
    public static JsonSchema compile(ByteString text) {
        JsonNode node;
        try {
            node = JsonContent.parse(ContentParser.utf8(text));
        } catch (ContentParser.Malformed e) {
            String place = e.line > 0 ? ", line " + e.line + ", column " + e.column : "";
            throw malformed(place + ": " + e.getMessage() + " (expected: well-formed json)");
        }
        if (!node.isObject() && !node.isBoolean()) {
            throw malformed(": " + node.getNodeType().name().toLowerCase(Locale.ROOT) + " (expected: an object)");
        }
        SpecificationVersion version = version(node);
        checkParts(node);
        try {
            SchemaRegistry registry = registry(version);
            List<Violation> errors =
                    BoundedEvaluation.violations(registry.getSchema(SchemaLocation.of(version.getDialectId())), node);
            if (!errors.isEmpty()) {
                Violation first = errors.get(0);
                throw malformed(" at \"" + first.path() + "\": " + first.reason() + " (expected: a schema of "
                        + version.getDialectId() + ")");
            }
            Schema schema = registry.getSchema(node);
            schema.initializeValidators();
            return new JsonSchema(schema);
        } catch (StoreException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            throw malformed(": " + ConfigRequests.abbreviate(String.valueOf(e.getMessage()))
                    + " (expected: a schema of " + version.getDialectId() + " whose references resolve within it)");
        }
    }

    /** The schema violations of some content. */
    public List<Violation> violations(JsonNode content) {
        try {
            return BoundedEvaluation.violations(schema, content);
        } catch (RuntimeException | StackOverflowError e) {
            return List.of(new Violation("", "the schema cannot be evaluated: " + e));
        }
    }

    private static SchemaRegistry registry(SpecificationVersion version) {
        SchemaRegistryConfig config = SchemaRegistryConfig.builder()
                .pathType(PathType.JSON_POINTER)
                .locale(Locale.ROOT)
                .regularExpressionFactory(RE2)
                .build();
        // Each schema has its own registry, so that the ids it defines are invisible to other schemas.
        return SchemaRegistry.withDefaultDialect(
                version,
                builder -> builder.schemaRegistryConfig(config)
                        .dialectRegistry(new DefaultDialectRegistry(StableKeywords::dialect))
                        .schemaLoader(
                                loader -> loader.block(iri -> !iri.toString().contains("json-schema.org/"))));
    }

    private static SpecificationVersion version(JsonNode schema) {
        JsonNode named = schema.get("$schema");
        if (named == null) {
            return SpecificationVersion.DRAFT_2020_12;
        }
        String id = LenientJson.text(named);
        return SpecificationVersion.fromDialectId(id)
                .or(() -> SpecificationVersion.fromDialectId(id + "#"))
                // The ids of old drafts use http, but users often write https.
                .or(() -> SpecificationVersion.fromDialectId(id.replaceFirst("^https:", "http:")))
                .orElseThrow(() -> malformed(" at \"/$schema\": \"" + ConfigRequests.abbreviate(LenientJson.text(named))
                        + "\" (expected: the id of draft 2020-12, 2019-09, 7, 6 or 4)"));
    }

    private static void checkParts(JsonNode root) {
        ArrayDeque<JsonNode> left = new ArrayDeque<>();
        left.add(root);
        while (!left.isEmpty()) {
            JsonNode node = left.pop();
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                JsonNode value = field.getValue();
                if (REFERENCES.contains(field.getKey())
                        && value.isString()
                        && !value.asString().startsWith("#")) {
                    throw malformed(": " + field.getKey() + " \"" + ConfigRequests.abbreviate(value.asString())
                            + "\" (expected: a reference within the schema, starting with '#')");
                }
                if (field.getKey().equals("pattern") && value.isString()) {
                    pattern(value.asString());
                }
                if (field.getKey().equals("patternProperties")) {
                    value.propertyNames().forEach(JsonSchema::pattern);
                }
            }
            node.forEach(left::push);
        }
    }

    private static RegularExpression pattern(String regex) {
        try {
            Pattern pattern = RegexText.compile(regex);
            return text -> pattern.matcher(text).find();
        } catch (PatternSyntaxException e) {
            throw malformed(": pattern \"" + ConfigRequests.abbreviate(regex) + "\": " + e.getDescription()
                    + " (expected: an RE2 regular expression)");
        }
    }

    private static StoreException malformed(String why) {
        return new StoreException(ErrorCode.SCHEMA_MALFORMED, "schema" + why);
    }
}
