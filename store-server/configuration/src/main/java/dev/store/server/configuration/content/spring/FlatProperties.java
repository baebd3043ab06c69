package dev.store.server.configuration.content.spring;

import dev.store.api.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Collects the flattened documents of one file, and limits their size, which aliases and long prefixes can multiply. */
public final class FlatProperties {
    /** The name under which Spring Boot stores a document that is not a map. */
    public static final String NOT_A_MAP = "document";

    private static final long MAX_CHARACTERS = 4L * Limits.CONFIG_TREE_BYTES;

    private final List<Map<String, Property>> documents = new ArrayList<>();
    private final BiConsumer<String, Property> listener;
    private long characters;
    private int steps;

    /** The listener receives each property before it is stored, and may throw to stop the reading. */
    FlatProperties(BiConsumer<String, Property> listener) {
        this.listener = listener;
    }

    /** Returns the name of a map entry or a list item. */
    String child(String parent, String key) {
        charge(parent.length() + key.length());
        if (parent.isBlank()) {
            return key;
        }
        return key.startsWith("[") ? parent + key : parent + "." + key;
    }

    void startDocument() {
        documents.add(new LinkedHashMap<>());
    }

    void put(String name, Property property) {
        charge(property.text().length());
        listener.accept(name, property);
        documents.get(documents.size() - 1).put(name, property);
    }

    /** Counts one step of work at a nesting depth. */
    void step(int depth) {
        if (depth > Limits.CONFIG_CONTENT_DEPTH) {
            throw new UnreadableFileException("it is nested more than " + Limits.CONFIG_CONTENT_DEPTH + " levels deep");
        }
        if (++steps > 4 * Limits.CONFIG_CONTENT_VALUES) {
            throw new UnreadableFileException("it has too many values");
        }
    }

    private void charge(int length) {
        characters += length;
        if (characters > MAX_CHARACTERS) {
            throw new UnreadableFileException("its properties have more than " + MAX_CHARACTERS + " characters");
        }
    }

    List<Map<String, Property>> documents() {
        return documents;
    }
}
