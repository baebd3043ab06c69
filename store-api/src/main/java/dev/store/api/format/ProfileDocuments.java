package dev.store.api.format;

import dev.store.api.Internal;
import dev.store.api.Limits;
import dev.store.api.internal.WorkBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a YAML file in which some documents apply only to a Spring profile or a cloud platform. The values of such a
 * file are its active documents, merged in order. Documents are trees of maps and lists, whose other values may have any type.
 *
 * <p>The Python and Go clients repeat the merge, and {@code clients/cases/answers.json} keeps them equal.
 */
@Internal
public final class ProfileDocuments {
    private static final String PARENT = "spring.config.activate.";

    /** {@code spring.profiles} is the condition of Spring Boot before 2.4. */
    private static final Pattern CONDITION =
            Pattern.compile("spring\\.(?:profiles|config\\.activate\\.on(?:profile|(cloudplatform)))(?:\\[\\d+])?");

    /** The characters that Spring's relaxed binding ignores in a name. */
    private static final Pattern IGNORED = Pattern.compile("[-_]");

    private final List<Document> documents;

    private ProfileDocuments(List<Document> documents) {
        this.documents = documents;
    }

    /** Returns null unless there are several documents that are not empty, all are maps, and at least one has a condition. */
    public static @Nullable ProfileDocuments of(List<?> trees) {
        List<Document> documents = new ArrayList<>();
        for (int i = 0; i < trees.size(); i++) {
            Object tree = trees.get(i);
            if (tree instanceof Map<?, ?> map) {
                documents.add(new Document(i + 1, map));
            } else if (tree != null) {
                return null;
            }
        }
        return documents.size() > 1 && documents.stream().anyMatch(Document::isConditional)
                ? new ProfileDocuments(documents)
                : null;
    }

    /** Whether a single document has a condition. */
    public static boolean hasCondition(Map<?, ?> document) {
        return new Document(1, document).isConditional();
    }

    /**
     * The values for some active profiles. Without a profile, only the documents without a condition count. A document for a cloud
     * platform never counts.
     *
     * @throws IllegalStateException if a condition is malformed, or the documents cannot be merged
     */
    public Map<String, @Nullable Object> values(Collection<String> profiles) {
        return merge(document -> !document.isConditional() || (!profiles.isEmpty() && document.matches(profiles)));
    }

    /** The numbers of the documents that have a condition, counted from 1. */
    public IntStream conditional() {
        return documents.stream().filter(Document::isConditional).mapToInt(document -> document.number);
    }

    /** The values if one of the {@link #conditional} documents is active. */
    public Map<String, @Nullable Object> valuesWith(int number) {
        return merge(document -> !document.isConditional() || document.number == number);
    }

    private Map<String, @Nullable Object> merge(Predicate<Document> active) {
        WorkBudget.spend(documents.size());
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        Merge merge = new Merge();
        documents.stream().filter(active).forEach(document -> merge.add(document.values, "", values));
        return unmodifiable(values);
    }

    private static Map<String, @Nullable Object> unmodifiable(Map<?, ?> map) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) ->
                copy.put(key.toString(), value instanceof Map<?, ?> child ? unmodifiable(child) : value));
        return Collections.unmodifiableMap(copy);
    }

    /** A document, whose conditions are not among its values. */
    private static final class Document {
        private final int number;
        private final List<String> onProfile = new ArrayList<>();
        private final Map<?, ?> values;
        private boolean onPlatform;

        Document(int number, Map<?, ?> tree) {
            this.number = number;
            this.values = takeConditions(tree, "");
        }

        private Map<?, ?> takeConditions(Map<?, ?> map, String prefix) {
            Map<Object, @Nullable Object> rest = new LinkedHashMap<>(map);
            map.forEach((key, value) -> {
                String name = prefix
                        + IGNORED.matcher(key.toString().toLowerCase(Locale.ROOT))
                                .replaceAll("");
                Matcher condition = CONDITION.matcher(name);
                if (value instanceof Map<?, ?> child) {
                    if (PARENT.startsWith(name + ".") && !child.isEmpty()) {
                        Map<?, ?> others = takeConditions(child, name + ".");
                        rest.compute(key, (_, _) -> others.isEmpty() ? null : others);
                    }
                } else if (condition.matches() && value != null && !value.equals("") && !value.equals(List.of())) {
                    rest.remove(key);
                    if (condition.group(1) != null) {
                        onPlatform = true;
                    } else if (value instanceof List<?> items) {
                        items.forEach(item -> onProfile.add(String.valueOf(item)));
                    } else {
                        Stream.of(value.toString().split(",", -1)).forEach(onProfile::add);
                    }
                }
            });
            return rest;
        }

        boolean isConditional() {
            return onPlatform || !onProfile.isEmpty();
        }

        boolean matches(Collection<String> profiles) {
            try {
                return !onPlatform
                        && onProfile.stream().anyMatch(expression -> ProfileExpression.matches(expression, profiles));
            } catch (IllegalArgumentException e) {
                throw new IllegalStateException(
                        "document " + number + " has a malformed profile expression; write it like \"a & (b | !c)\"",
                        e);
            }
        }
    }

    /** One merge. A later value replaces an earlier one, and so does a list. Maps are merged key by key. */
    private static final class Merge {
        private static final long MAX_CHARACTERS = 4L * Limits.CONFIG_TREE_BYTES;
        private static final long KEY_STEPS = 100;

        private record Place(Map<String, @Nullable Object> parent, String key) {}

        /** Where each dotted name first appeared. For Spring, {@code a.b: 1} and {@code a: {b: 1}} are the same property. */
        private final Map<String, Place> places = new HashMap<>();

        private long characters;

        @SuppressWarnings("unchecked")
        void add(Map<?, ?> source, String prefix, Map<String, @Nullable Object> target) {
            source.forEach((sourceKey, value) -> {
                String key = sourceKey.toString();
                String name = name(prefix, key);
                if (value instanceof Map<?, ?> children) {
                    Object merged = Objects.requireNonNullElseGet(target.get(key), LinkedHashMap::new);
                    if (!(merged instanceof Map<?, ?> map)) {
                        throw conflict(name);
                    }
                    add(children, name + ".", (Map<String, @Nullable Object>) map);
                    if (!map.isEmpty() || children.isEmpty()) {
                        target.put(key, map);
                    }
                } else {
                    Place place = places.computeIfAbsent(name, _ -> new Place(target, key));
                    if (!(place.parent.get(place.key) instanceof Map)) {
                        place.parent.put(place.key, value);
                    } else if (value != null) {
                        throw conflict(name);
                    }
                }
            });
        }

        private String name(String prefix, String key) {
            WorkBudget.spend(KEY_STEPS + prefix.length() + key.length());
            characters += prefix.length() + key.length();
            if (characters > MAX_CHARACTERS) {
                throw new IllegalStateException("the dotted names have more than " + MAX_CHARACTERS + " characters");
            }
            return prefix + key;
        }

        private static IllegalStateException conflict(String name) {
            return new IllegalStateException(
                    name + " is a mapping in one document, and a value in another; rename one of them");
        }
    }
}
