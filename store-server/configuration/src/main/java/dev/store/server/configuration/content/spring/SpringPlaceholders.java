package dev.store.server.configuration.content.spring;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Replaces Spring's placeholders, {@code ${name}} and {@code ${name:default}}, as the Config Server does. Not thread-safe. */
public final class SpringPlaceholders {
    /** The limit for the placeholders in imports and conditions. */
    public static final int MAX_DIRECTIVE_CHARACTERS = 100_000;

    private static final int MAX_DEPTH = 64;

    private static final String START = "${";
    private static final Pattern ESCAPED = Pattern.compile("\\\\{1,2}\\$\\{");

    /** Stands for an escaped placeholder while the others are replaced. */
    private static final String MASK = "$_{";

    private final Function<String, @Nullable String> properties;
    private final long maxCharacters;
    private final LongConsumer budget;
    private final Function<String, RuntimeException> error;
    private final Set<String> inProgress = new LinkedHashSet<>();
    private long characters;

    /** What happens to a placeholder that has no value and no default. */
    private enum Unknown {
        KEEP,
        /**
         * The placeholder stays unchanged in the top-level text, but is an error in the value of another placeholder.
         */
        KEEP_AT_TOP_LEVEL,
        FAIL
    }

    /**
     * Creates a resolver.
     *
     * @param maxCharacters limits the characters that all calls together may scan and produce
     * @param budget receives the bytes that are allocated, and may throw
     * @param error creates the exception for a text that cannot be resolved
     */
    public SpringPlaceholders(
            Function<String, @Nullable String> properties,
            long maxCharacters,
            LongConsumer budget,
            Function<String, RuntimeException> error) {
        this.error = error;
        this.properties = properties;
        this.maxCharacters = maxCharacters;
        this.budget = budget;
    }

    /** Resolves a plain file, a value of the {@code .properties} response or a directive. */
    public String resolve(String text) {
        return masked(text, Unknown.KEEP);
    }

    /** Resolves a value of the {@code .yml} or {@code .json} response. */
    public String resolveTreeValue(String text) {
        return text.indexOf('}') < 0 ? text : masked(text, Unknown.KEEP_AT_TOP_LEVEL);
    }

    private String masked(String text, Unknown unknown) {
        if (!text.contains(START)) {
            return text;
        }
        return replace(ESCAPED.matcher(text).replaceAll("\\" + MASK), unknown, 0)
                .replace(MASK, START);
    }

    private String replace(String text, Unknown unknown, int depth) {
        if (depth > MAX_DEPTH) {
            throw error.apply("placeholders are nested more than " + MAX_DEPTH + " levels deep");
        }
        StringBuilder result = new StringBuilder();
        int done = 0;
        for (int start = text.indexOf(START); start >= 0; start = text.indexOf(START, done)) {
            int end = closingBrace(text, start);
            boolean escaped = end >= 0 && start > done && text.charAt(start - 1) == '\\';
            result.append(text, done, escaped ? start - 1 : start);
            if (end < 0 || escaped) {
                result.append(START);
                done = start + START.length();
            } else {
                result.append(value(text.substring(start + START.length(), end), unknown, depth + 1));
                done = end + 1;
            }
        }
        charge(text.length());
        return result.append(text, done, text.length()).toString();
    }

    /** Returns -1 if the placeholder is not closed. */
    private int closingBrace(String text, int start) {
        int open = 0;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) == '{') {
                open++;
            } else if (text.charAt(i) == '}' && --open == 0) {
                charge(i - start);
                return i;
            }
        }
        charge(text.length() - start);
        return -1;
    }

    private String value(String placeholder, Unknown unknown, int depth) {
        int colon = separator(placeholder);
        String written = colon < 0 ? placeholder : placeholder.substring(0, colon);
        String name = replace(written.replace("\\:", ":"), unknown, depth);
        String value = colon < 0 ? null : property(placeholder, unknown, depth);
        if (value == null) {
            value = property(name, unknown, depth);
        }
        if (value != null) {
            return value;
        }
        if (colon >= 0) {
            return replace(placeholder.substring(colon + 1), unknown, depth);
        }
        if (unknown == Unknown.FAIL) {
            throw error.apply("the placeholder ${" + name + "} in " + String.join(" -> ", inProgress)
                    + " has no value; define it, give it a default, or add ?resolvePlaceholders=false");
        }
        return START + name + "}";
    }

    /** Finds the colon before the default value, outside nested placeholders. */
    private int separator(String placeholder) {
        for (int i = 0; i < placeholder.length(); i++) {
            if (placeholder.startsWith(START, i)) {
                i = Math.max(i, closingBrace(placeholder, i));
            } else if (placeholder.charAt(i) == ':' && (i == 0 || placeholder.charAt(i - 1) != '\\')) {
                return i;
            }
        }
        return -1;
    }

    private @Nullable String property(String name, Unknown unknown, int depth) {
        String value = properties.apply(unknown == Unknown.KEEP_AT_TOP_LEVEL ? name.strip() : name);
        if (value == null) {
            return null;
        }
        if (!inProgress.add(name)) {
            throw error.apply("the placeholder ${" + name + "} leads back to itself: " + String.join(" -> ", inProgress)
                    + " -> " + name + "; remove the cycle");
        }
        String resolved = replace(value, unknown == Unknown.KEEP ? Unknown.KEEP : Unknown.FAIL, depth);
        inProgress.remove(name);
        return resolved;
    }

    private void charge(int length) {
        characters += length + 1;
        if (characters > maxCharacters) {
            throw error.apply(
                    "placeholders expand to more than " + maxCharacters + " characters; use fewer or shorter values");
        }
        // The result is copied while it grows, and again when it is complete.
        budget.accept(6L * length);
    }
}
