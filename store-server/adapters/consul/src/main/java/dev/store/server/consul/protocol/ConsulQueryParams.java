package dev.store.server.consul.protocol;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. A parameter without a value, such as {@code ?recurse}, is a flag. */
public final class ConsulQueryParams {
    private final Map<String, List<String>> values = new HashMap<>();

    /**
     * Parses a query string.
     *
     * @param query the part of the URL after the question mark; null if there is none
     */
    public ConsulQueryParams(@Nullable String query) {
        if (query == null || query.isEmpty()) {
            return;
        }
        for (String part : query.split("&", -1)) {
            int equals = part.indexOf('=');
            String name = PercentDecoder.text(equals < 0 ? part : part.substring(0, equals));
            String value = equals < 0 ? "" : PercentDecoder.text(part.substring(equals + 1));
            values.computeIfAbsent(name, key -> new ArrayList<>(1)).add(value);
        }
    }

    /** Whether a parameter is present, with any value. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** The first value; empty if there is none. */
    public String text(String name) {
        return values.getOrDefault(name, List.of("")).get(0);
    }

    public List<String> values(String name) {
        return values.getOrDefault(name, List.of());
    }

    /** A boolean parameter: true for {@code ?passing} and {@code ?passing=1}, false for {@code ?passing=false}. */
    public boolean isTrue(String name) {
        return has(name)
                && switch (text(name)) {
                    case "", "1", "t", "T", "true", "TRUE", "True" -> true;
                    case "0", "f", "F", "false", "FALSE", "False" -> false;
                    default -> throw ConsulException.badRequest("Invalid value for ?" + name);
                };
    }

    /** An unsigned integer; null if the parameter is absent. An empty value is an error. */
    public @Nullable Long unsigned(String name) {
        if (!has(name)) {
            return null;
        }
        String text = text(name);
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw ConsulException.badRequest(
                    "Invalid " + name + ": " + ConsulJson.quoteForError(text) + " is not a number");
        }
    }

    /** The index of a blocking query; 0 if the query does not block. */
    public long index() {
        String text = text("index");
        if (text.isEmpty()) {
            return 0;
        }
        try {
            // Spring Cloud Consul sends -1 for "no index".
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw ConsulException.badRequest("Invalid index");
        }
    }

    /** A duration in Go's syntax; null if the parameter is absent or empty. */
    public @Nullable Duration duration(String name) {
        String text = text(name);
        if (text.isEmpty()) {
            return null;
        }
        return Objects.requireNonNullElseGet(GoDuration.parse(text), () -> {
            throw ConsulException.badRequest("Invalid " + name + " time");
        });
    }
}
