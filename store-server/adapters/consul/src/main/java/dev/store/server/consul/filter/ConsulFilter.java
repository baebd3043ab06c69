package dev.store.server.consul.filter;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Lists;
import com.google.re2j.Pattern;
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.RegexText;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.json.LenientJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A {@code ?filter=} expression, such as {@code Service.Meta.zone == "a" and "web" in Service.Tags}, as a predicate on
 * the objects of a response.
 */
public final class ConsulFilter implements Predicate<JsonNode> {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private static final long VALUE_STEPS = 10;
    private static final ConsulFilter NONE = new ConsulFilter(_ -> true);

    private final Predicate<JsonNode> test;

    ConsulFilter(Predicate<JsonNode> test) {
        this.test = test;
    }

    /** Parses the request's filter for objects of a type. Without a filter, every object matches. */
    public static ConsulFilter of(ConsulRequest request, FilterType type) {
        String text = request.params().text("filter");
        return text.isBlank() ? NONE : new FilterParser(text, type).parse();
    }

    /**
     * Builds the JSON of a filtered response within a budget. Most filters are cheap, so the work pool is used only for the others.
     * The response's builder must apply the filter at once, not while the list is sent.
     */
    public static CompletableFuture<ConsulResponse> withinBudget(ConsulRequest request, ConsulResponse response) {
        Supplier<JsonNode> json = response.json();
        if (json == null || request.params().text("filter").isBlank()) {
            return response.completed();
        }
        return response.compute(request.context(), () -> WorkBudget.attempt(WorkBudget.INLINE_STEPS, json))
                .thenCompose(cheap -> cheap.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> request.backend()
                                .compute(request, () -> WorkBudget.limit("the filter", WorkBudget.STEPS, json))))
                .thenApply(response::withJson);
    }

    /** The matching objects. They are rendered again when they are read, so they are never in memory together. */
    @SuppressWarnings("ReferenceEquality")
    public <T> Iterable<ObjectNode> select(List<T> all, Predicate<T> wanted, Function<T, ObjectNode> render) {
        if (this == NONE) {
            return FluentIterable.from(all).filter(wanted::test).transform(render::apply);
        }
        return Lists.transform(
                LazyLists.filter(all, one -> wanted.test(one) && test(render.apply(one))), render::apply);
    }

    @Override
    public boolean test(JsonNode object) {
        return test.test(object);
    }

    /**
     * Names values of an object. A selector that goes through a list matches if any element does, also with a negated operator:
     * {@code Checks.Status != passing} finds the services with a check that does not pass.
     */
    static final class Selector {
        private final List<String> path;

        /** The type at each depth, from the object to the selected value. */
        private final List<FilterType> types = new ArrayList<>();

        /** Fails if the type has no such value. */
        Selector(List<String> path, FilterType root) {
            this.path = List.copyOf(path);
            FilterType type = root;
            types.add(type);
            for (String name : path) {
                type = type.select(name);
                if (type == null) {
                    throw invalid("Selector " + quotedPath() + " is not valid");
                }
                types.add(type);
            }
        }

        private FilterType.Kind kind() {
            return types.get(path.size()).kind();
        }

        Predicate<JsonNode> equalTo(String value, boolean negated) {
            Predicate<JsonNode> equal = switch (kind()) {
                case STRING -> found -> found.asString("").equals(value);
                case INT -> {
                    long number = number(value);
                    yield found -> LenientJson.toLong(found) == number;
                }
                case BOOL -> {
                    if (!TRUE.contains(value) && !FALSE.contains(value)) {
                        throw wrongValue(value);
                    }
                    yield found -> LenientJson.toBoolean(found, false) == TRUE.contains(value);
                }
                case STRUCT, MAP, LIST -> throw wrongOperator("==");
            };
            return match(equal, false, negated);
        }

        private long number(String value) {
            try {
                return Long.decode(value);
            } catch (NumberFormatException e) {
                throw wrongValue(value);
            }
        }

        /** Whether a list has an element, a map has a key, or a string has a substring. */
        Predicate<JsonNode> contains(String value, boolean negated) {
            Predicate<JsonNode> has = switch (kind()) {
                case STRING -> found -> hasSubstring(found.asString(""), value);
                case MAP -> found -> found.has(value);
                case LIST -> {
                    if (!FilterType.STRING.equals(types.get(path.size()).element())) {
                        throw wrongOperator("in");
                    }
                    yield found ->
                            any(found, element -> LenientJson.text(element).equals(value));
                }
                case INT, BOOL, STRUCT -> throw wrongOperator("in");
            };
            return match(has, false, negated);
        }

        private static boolean hasSubstring(String text, String part) {
            WorkBudget.spend((long) text.length() * part.length() / 16);
            return text.contains(part);
        }

        Predicate<JsonNode> matches(Pattern pattern, boolean negated) {
            if (kind() != FilterType.Kind.STRING) {
                throw wrongOperator("matches");
            }
            return match(found -> RegexText.find(pattern, found.asString("")), false, negated);
        }

        Predicate<JsonNode> isEmpty(boolean negated) {
            return switch (kind()) {
                case STRING -> match(found -> found.asString("").isEmpty(), true, negated);
                case MAP, LIST -> match(JsonNode::isEmpty, true, negated);
                case INT, BOOL, STRUCT -> throw wrongOperator("is empty");
            };
        }

        /**
         * Applies an operator to the selected value.
         *
         * @param absent the result of the operator, before negation, if a map lacks the selected key
         */
        private Predicate<JsonNode> match(Predicate<JsonNode> operator, boolean absent, boolean negated) {
            Predicate<JsonNode> test = value -> {
                WorkBudget.spend(VALUE_STEPS);
                return operator.test(value) != negated;
            };
            for (int depth = path.size() - 1; depth >= 0; depth--) {
                String name = path.get(depth);
                Predicate<JsonNode> inner = test;
                test = switch (types.get(depth).kind()) {
                    case MAP -> value -> value.has(name) ? inner.test(value.path(name)) : absent != negated;
                    case LIST -> value -> any(value, element -> inner.test(element.path(name)));
                    default -> value -> inner.test(value.path(name));
                };
            }
            return test;
        }

        private static boolean any(JsonNode list, Predicate<JsonNode> test) {
            WorkBudget.spend(VALUE_STEPS * list.size());
            return StreamSupport.stream(list.spliterator(), false).anyMatch(test);
        }

        private String quotedPath() {
            return ConsulJson.quoteForError(String.join(".", path));
        }

        private ConsulException wrongOperator(String operator) {
            return invalid("Invalid match operator \"" + operator + "\" for selector " + quotedPath());
        }

        private ConsulException wrongValue(String value) {
            return invalid(
                    "Failed to coerce value " + ConsulJson.quoteForError(value) + " for selector " + quotedPath());
        }

        private static ConsulException invalid(String reason) {
            return ConsulException.badRequest("Failed to create boolean expression evaluator: " + reason);
        }
    }
}
