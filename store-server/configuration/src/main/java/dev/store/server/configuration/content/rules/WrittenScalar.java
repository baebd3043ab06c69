package dev.store.server.configuration.content.rules;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * An unquoted YAML scalar such as {@code 0042} or {@code True}, kept as a string in its original spelling. Code that
 * expects a number or a boolean calls {@link #typed}.
 */
public final class WrittenScalar extends StringNode {
    private static final long serialVersionUID = 1L;

    private final transient JsonNode typed;

    /** @param typed the value by YAML's core schema */
    public WrittenScalar(String written, JsonNode typed) {
        super(written);
        this.typed = typed;
    }

    /** The value of a node by YAML's core schema. */
    public static JsonNode typed(JsonNode node) {
        return node instanceof WrittenScalar written ? written.typed : node;
    }
}
