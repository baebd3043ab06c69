package dev.store.server.configuration.content.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.Specification;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import dev.store.api.internal.WorkBudget;
import dev.store.server.kernel.json.LenientJson;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The keywords whose verdicts differ between versions 2 and 3 of the validator. A stored schema must accept and refuse
 * the same content after an upgrade, and on every member during one. These keywords therefore keep the verdicts of
 * version 2, even where those depart from the specification.
 */
final class StableKeywords {
    /** The memory of a compiled keyword, and of each subschema or item in its value. */
    private static final long PART_BYTES = 200;

    private static final long ITEM_STEPS = 20;

    private static final Map<Dialect, Dialect> DIALECTS = new ConcurrentHashMap<>();

    private StableKeywords() {}

    /** The draft with the given id, with these keywords and the {@link StableFormats}; null for any other id. */
    static @Nullable Dialect dialect(String id) {
        Dialect draft = Specification.getDialect(id);
        return draft == null ? null : DIALECTS.computeIfAbsent(draft, StableKeywords::replaceKeywords);
    }

    private static Dialect replaceKeywords(Dialect draft) {
        Dialect.Builder builder = Dialect.builder(draft).formats(StableFormats::replace);
        for (Keyword keyword : draft.getKeywords().values()) {
            if (!keyword.getValue().equals(KeywordType.FORMAT.getValue())) {
                builder.keyword(new Replacement(keyword));
            }
        }
        return builder.build();
    }

    private record Replacement(Keyword original) implements Keyword {
        @Override
        public String getValue() {
            return original.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) throws Exception {
            charge(location, value);
            return original instanceof KeywordType type
                    ? replace(new Use(type, location, value, parent, context))
                    : original.newValidator(location, value, parent, context);
        }

        /** Each distinct reference compiles its own copy of its target, so the size of the text is no bound. */
        private static void charge(SchemaLocation location, JsonNode value) {
            long idBytes = String.valueOf(location.getAbsoluteIri()).length();
            long bytes = (1L + value.size()) * (PART_BYTES + idBytes);
            WorkBudget.hold(bytes);
            WorkBudget.spend(bytes);
        }

        private static KeywordValidator replace(Use use) {
            JsonNode value = use.value();
            return switch (use.type()) {
                case TYPE -> new Type(use.original(value));
                case CONST -> constant(use);
                case ENUM -> enumeration(use);
                case UNIQUE_ITEMS -> uniqueItems(use);
                case MULTIPLE_OF -> multipleOf(use);
                case MAXIMUM -> bound(use, 1, use.sibling("exclusiveMaximum").booleanValue(false));
                case MINIMUM -> bound(use, -1, use.sibling("exclusiveMinimum").booleanValue(false));
                case EXCLUSIVE_MAXIMUM -> bound(use, 1, true);
                case EXCLUSIVE_MINIMUM -> bound(use, -1, true);
                case MAX_ITEMS, MIN_ITEMS, MIN_LENGTH, MIN_PROPERTIES -> use.original(IntNode.valueOf(count(value, 0)));
                case MAX_LENGTH, MAX_PROPERTIES -> use.original(IntNode.valueOf(count(value, Integer.MAX_VALUE)));
                case CONTAINS -> new StableContains(use);
                case MIN_CONTAINS, MAX_CONTAINS -> containsBounds(use);
                case REF -> new RememberedRef(use.original(StringNode.valueOf(LenientJson.text(value))));
                case DYNAMIC_REF, RECURSIVE_REF -> new RememberedRef(use.original(value));
                case CONTENT_ENCODING, CONTENT_MEDIA_TYPE -> use.original(StringNode.valueOf(value.stringValue("")));
                case REQUIRED -> use.original(names(value));
                case DEPENDENCIES, DEPENDENT_REQUIRED -> {
                    ObjectNode lists = JsonNodeFactory.instance.objectNode();
                    value.forEachEntry((name, list) -> lists.set(name, names(list)));
                    yield use.original(lists);
                }
                default -> use.original(value);
            };
        }
    }

    /** Converts the items of an array to strings. The meta-schema does not check the parts under unknown keywords. */
    private static JsonNode names(JsonNode list) {
        if (!list.isArray()) {
            return list;
        }
        ArrayNode names = JsonNodeFactory.instance.arrayNode();
        list.forEach(name -> names.add(LenientJson.text(name)));
        return names;
    }

    /** One occurrence of a keyword in a schema. */
    record Use(KeywordType type, SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
        JsonNode sibling(String keyword) {
            return parent.getSchemaNode().path(keyword);
        }

        KeywordValidator original(JsonNode replacedValue) {
            return type.newValidator(location, replacedValue, parent, context);
        }
    }

    /** The base of the validators that Store implements itself. */
    abstract static class Validator extends BaseKeywordValidator {
        Validator(Use use) {
            super(use.type(), use.value(), use.location(), use.parent(), use.context());
        }

        /** Reports a violation. The message is a key of the validator's texts. */
        final void report(ExecutionContext execution, NodePath path, String message, Object... arguments) {
            execution.addError(error().instanceLocation(path)
                    .evaluationPath(execution.getEvaluationPath())
                    .locale(execution.getExecutionConfig().getLocale())
                    .messageKey(message)
                    .arguments(arguments)
                    .build());
        }
    }

    private static KeywordValidator rule(Use use, String argument, Predicate<JsonNode> accepts) {
        return new Validator(use) {
            @Override
            public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
                if (!accepts.test(node)) {
                    report(execution, path, getKeyword(), argument);
                }
            }
        };
    }

    /** Treats infinity and NaN, which YAML and TOML can express, as numbers that are not integers. */
    private record Type(KeywordValidator original) implements KeywordValidator {
        private static final JsonNode FRACTION = DoubleNode.valueOf(0.5);

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
            original.validate(
                    execution, node instanceof DoubleNode number && number.isNaN() ? FRACTION : node, root, path);
        }

        @Override
        public String getKeyword() {
            return original.getKeyword();
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return original.getSchemaLocation();
        }
    }

    /** Inside an array or an object, 1 differs from 1.0. */
    private static KeywordValidator constant(Use use) {
        JsonNode value = use.value();
        return rule(
                use,
                LenientJson.text(value),
                node -> (value.isNumber() && node.isNumber())
                        ? decimal(value).compareTo(decimal(node)) == 0
                        : value.equals(node));
    }

    private static KeywordValidator enumeration(Use use) {
        if (!use.value().isArray()) {
            return rule(use, "[none]", node -> false);
        }
        Set<Object> allowed =
                use.value().valueStream().map(StableKeywords::enumKey).collect(Collectors.toSet());
        String listed = use.value()
                .valueStream()
                .map(value -> value.isNumber() ? value.asString() : value.toString())
                .collect(Collectors.joining(", ", "[", "]"));
        WorkBudget.hold(listed.length());
        return rule(use, listed, node -> allowed.contains(enumKey(node)));
    }

    /** 1 equals 1.0 as a value and as an item of an array, but not at a deeper level or in an object. */
    private static Object enumKey(JsonNode value) {
        WorkBudget.spend(ITEM_STEPS);
        return value.isArray()
                ? value.valueStream().map(StableKeywords::itemKey).toList()
                : itemKey(value);
    }

    private static Object itemKey(JsonNode value) {
        return value.isNumber() ? decimal(value).stripTrailingZeros() : value;
    }

    /** Also applies to the values of an object. 1 differs from 1.0, and each repetition is a violation. */
    private static KeywordValidator uniqueItems(Use use) {
        boolean unique = use.value().booleanValue(false);
        return new Validator(use) {
            @Override
            public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
                Set<JsonNode> seen = new HashSet<>();
                for (JsonNode item : unique ? node : List.<JsonNode>of()) {
                    WorkBudget.spend(ITEM_STEPS);
                    if (!seen.add(item)) {
                        report(execution, path, getKeyword());
                    }
                }
            }
        };
    }

    /** Integers are rounded to doubles first. */
    private static KeywordValidator multipleOf(Use use) {
        if (!use.value().isNumber() || use.value().numberValue().doubleValue() == 0) {
            return rule(use, "", node -> true);
        }
        BigDecimal divisor = rounded(use.value()).stripTrailingZeros();
        return rule(
                use,
                divisor.toString(),
                node -> !node.isNumber() || rounded(node).remainder(divisor).signum() == 0);
    }

    private static BigDecimal rounded(JsonNode number) {
        return number.isBigDecimal()
                ? number.decimalValue()
                : BigDecimal.valueOf(number.numberValue().doubleValue());
    }

    /**
     * A minimum or a maximum, which also applies to infinity.
     *
     * @param direction 1 for a maximum, -1 for a minimum
     */
    private static KeywordValidator bound(Use use, int direction, boolean exclusive) {
        JsonNode limit = use.value();
        if (!limit.isNumber()) {
            throw new SchemaException(use.type().getValue() + " value is not a number");
        }
        boolean narrows = (limit.isInt() || limit.isLong())
                && use.sibling("type").asString("").equals("integer");
        ToIntFunction<JsonNode> order = node -> narrows && !node.isBigInteger()
                ? Long.compare(LenientJson.toLong(node), limit.longValue())
                : compare(node, limit);
        return rule(
                use,
                limit.asString(),
                node -> !node.isNumber() || direction * order.applyAsInt(node) < (exclusive ? 0 : 1));
    }

    /** An infinite limit is beyond every number, including infinity. */
    private static int compare(JsonNode number, JsonNode limit) {
        if (infinity(limit) != 0) {
            return -infinity(limit);
        }
        return infinity(number) != 0 ? infinity(number) : decimal(number).compareTo(decimal(limit));
    }

    /** The sign of an infinite number; 0 for any other. */
    private static int infinity(JsonNode number) {
        return number.isDouble() && Double.isInfinite(number.doubleValue())
                ? (int) Math.signum(number.doubleValue())
                : 0;
    }

    /** Fails for infinity and NaN, so that the content is refused. */
    private static BigDecimal decimal(JsonNode number) {
        return number.isDouble() ? BigDecimal.valueOf(number.doubleValue()) : number.decimalValue();
    }

    /** A limit on a length or a count. Only its low 32 bits apply. */
    static int count(JsonNode limit, int fallback) {
        return limit.canConvertToExactIntegral() ? LenientJson.toInt(limit) : fallback;
    }

    /** Bounds that are invalid or contradict each other refuse every value, not only arrays. */
    private static KeywordValidator containsBounds(Use use) {
        JsonNode min = use.sibling("minContains");
        JsonNode max = use.sibling("maxContains");
        int least = min.isMissingNode() ? 1 : count(min, -1);
        int most = max.isMissingNode() ? Integer.MAX_VALUE : count(max, -1);
        return new Validator(use) {
            @Override
            public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
                if (least < 0 || most < 0) {
                    report(
                            execution,
                            path,
                            getKeyword(),
                            parentSchema.getSchemaNode().toString());
                } else if (most < least) {
                    report(
                            execution,
                            path,
                            "minContains must less than or equal to maxContains in {0}",
                            parentSchema.getSchemaNode().toString());
                }
            }
        };
    }
}
