package dev.store.server.configuration.content.schema;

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
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.RegexText;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.JsonContent;
import dev.store.server.configuration.content.format.ProfileTree;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.json.LenientJson;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A compiled JSON Schema. References must point inside the schema, so no file or URL is ever read. Patterns use RE2,
 * which runs in linear time. Compiling and each validation have a {@link WorkBudget}.
 */
public final class JsonSchema {
    private static final String TOO_DEEP = "references, patterns or formats recurse too deeply";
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

    private final boolean hasFixedTargets;

    private JsonSchema(Schema schema, boolean hasFixedTargets) {
        this.schema = schema;
        this.hasFixedTargets = hasFixedTargets;
    }

    /** Compiles a new schema. Fails with {@code SCHEMA_MALFORMED} if it is invalid or too large. */
    public static JsonSchema compile(ByteString text) {
        return withinBudget(text, /* isNew= */ true);
    }

    /** Compiles a stored schema, whose patterns need not fit into memory together. */
    static JsonSchema compileStored(ByteString text) {
        return withinBudget(text, /* isNew= */ false);
    }

    private static JsonSchema withinBudget(ByteString text, boolean isNew) {
        try {
            return WorkBudget.limit("compiling it", WorkBudget.STEPS, () -> compile(text, isNew));
        } catch (StoreException e) {
            throw e.code() == ErrorCode.TOO_LARGE ? malformed(": " + e.getMessage()) : e;
        }
    }

    private static JsonSchema compile(ByteString text, boolean isNew) {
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
        Set<String> patterns = checkParts(node);
        if (isNew) {
            patterns.forEach(regex -> compilePattern(regex, RegexText::compile));
        }
        try {
            SchemaRegistry registry = registry(version);
            List<Violation> errors = BoundedEvaluation.violations(
                    registry.getSchema(SchemaLocation.of(version.getDialectId())), node, /* remembers= */ false);
            if (!errors.isEmpty()) {
                Violation first = errors.get(0);
                throw malformed(" at \"" + first.path() + "\": " + first.reason() + " (expected: a schema of "
                        + version.getDialectId() + ")");
            }
            Schema schema = registry.getSchema(node);
            schema.initializeValidators();
            boolean hasFixedTargets = hasFixedTargets(node);
            if (isNew) {
                // A reference that leads only to itself overflows the stack for any content.
                var _ = BoundedEvaluation.violations(schema, JsonNodeFactory.instance.objectNode(), hasFixedTargets);
            }
            return new JsonSchema(schema, hasFixedTargets);
        } catch (StoreException e) {
            throw e;
        } catch (StackOverflowError e) {
            throw malformed(": " + TOO_DEEP + " (expected: fewer levels)");
        } catch (RuntimeException e) {
            throw malformed(": " + ConfigRequests.abbreviate(String.valueOf(e.getMessage()))
                    + " (expected: a schema of " + version.getDialectId() + " whose references resolve within it)");
        }
    }

    /** The target of a dynamic reference depends on the path to it only if the schema has parts with ids of their own. */
    private static boolean hasFixedTargets(JsonNode root) {
        return (root.findValue("$dynamicRef") == null && root.findValue("$recursiveRef") == null)
                || root.valueStream()
                        .allMatch(part -> part.findValue("$id") == null && part.findValue("$schema") == null);
    }

    /** The schema violations of some content. Fails with {@code TOO_LARGE} if finding them exceeds the budget. */
    public List<Violation> violations(JsonNode content) {
        return violations("the content", content);
    }

    /** Like the other overload, with a name for the content in that error. */
    public List<Violation> violations(String name, JsonNode content) {
        return WorkBudget.limit(
                "validating " + name + " against its schema", WorkBudget.STEPS, () -> evaluateWithProfiles(content));
    }

    /** The common values must satisfy the schema by themselves, and together with each profile document. */
    private List<Violation> evaluateWithProfiles(JsonNode content) {
        List<Violation> common = evaluate(content);
        if (!common.isEmpty() || !(content instanceof ProfileTree profiles)) {
            return common;
        }
        return profiles.conditionalDocuments()
                .mapToObj(number -> evaluate(profiles, number))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private List<Violation> evaluate(ProfileTree profiles, int number) {
        String where = " (with document " + number + ")";
        try {
            return evaluate(profiles.withDocument(number)).stream()
                    .map(found -> new Violation(found.path(), found.reason() + where, found.property()))
                    .toList();
        } catch (IllegalStateException e) {
            return List.of(new Violation("", ConfigRequests.abbreviate(String.valueOf(e.getMessage())) + where));
        }
    }

    private List<Violation> evaluate(JsonNode content) {
        try {
            return BoundedEvaluation.violations(schema, content, hasFixedTargets);
        } catch (StackOverflowError e) {
            return List.of(new Violation("", "the schema cannot be evaluated: " + TOO_DEEP));
        } catch (RuntimeException e) {
            return List.of(new Violation(
                    "",
                    "the schema cannot be evaluated: " + ConfigRequests.abbreviate(String.valueOf(e.getMessage()))));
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

    /** Checks the references, and returns the patterns. */
    private static Set<String> checkParts(JsonNode root) {
        Set<String> patterns = new LinkedHashSet<>();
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
                    patterns.add(value.asString());
                }
                if (field.getKey().equals("patternProperties")) {
                    patterns.addAll(value.propertyNames());
                }
            }
            node.forEach(left::push);
        }
        return patterns;
    }

    /** A pattern is compiled again at its first use, so that a validation pays only for the patterns that it needs. */
    private static RegularExpression pattern(String regex) {
        var _ = compilePattern(regex, RegexText::compileBriefly);
        AtomicReference<SoftReference<Pattern>> compiled = new AtomicReference<>(new SoftReference<>(null));
        return text -> {
            Pattern pattern = Objects.requireNonNull(compiled.get()).get();
            if (pattern == null) {
                pattern = RegexText.compileStored(regex);
                compiled.set(new SoftReference<>(pattern));
            }
            return RegexText.find(pattern, text);
        };
    }

    private static Pattern compilePattern(String regex, Function<String, Pattern> compiler) {
        try {
            return compiler.apply(regex);
        } catch (PatternSyntaxException e) {
            throw malformed(": pattern \"" + ConfigRequests.abbreviate(regex) + "\": " + e.getDescription()
                    + " (expected: an RE2 regular expression)");
        }
    }

    private static StoreException malformed(String why) {
        return new StoreException(ErrorCode.SCHEMA_MALFORMED, "schema" + why);
    }
}
