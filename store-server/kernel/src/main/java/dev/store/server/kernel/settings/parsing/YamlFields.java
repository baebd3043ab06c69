package dev.store.server.kernel.settings.parsing;

import dev.store.api.text.PrintableText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Strict access to the fields of one YAML mapping. Every error is an {@link Invalid} that names its line. */
public final class YamlFields {
    private static final int MAX_TEXT = 1_000;
    private static final int MAX_ITEMS = 1_000;

    private final Node mapping;
    private final Map<String, Node> fields = new LinkedHashMap<>();

    /** An error in the file. */
    public static final class Invalid extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String expected;

        public Invalid(String problem, String expected) {
            super(problem);
            this.expected = expected;
        }

        public String expected() {
            return expected;
        }
    }

    public YamlFields(Node node) {
        this.mapping = node;
        if (!(node instanceof MappingNode entries)) {
            throw invalid(node, "not a mapping", "lines of the form key: value");
        }
        for (NodeTuple entry : entries.getValue()) {
            String key = text("a key", entry.getKeyNode());
            if (fields.put(key, entry.getValueNode()) != null) {
                throw invalid(entry.getKeyNode(), key + " is set twice", "each key once");
            }
        }
    }

    /** Rejects all other keys, because ignoring a misspelled condition would widen a rule. */
    public YamlFields only(String... known) {
        for (String key : fields.keySet()) {
            if (!List.of(known).contains(key)) {
                throw invalid(node(key), "unknown key " + PrintableText.of(key), "one of " + String.join(", ", known));
            }
        }
        return this;
    }

    public Set<String> keys() {
        return fields.keySet();
    }

    public boolean has(String key) {
        return fields.containsKey(key);
    }

    /** The value of a key, which is never empty, or the default if the key is absent. */
    public String text(String key, String absent) {
        return has(key) ? text(key, node(key)) : absent;
    }

    /** One value or a non-empty list of values; an empty list if the key is absent. */
    public List<String> strings(String key) {
        if (!has(key)) {
            return List.of();
        }
        List<Node> values = node(key) instanceof SequenceNode ? items(key) : List.of(node(key));
        check(!values.isEmpty(), key, "is an empty list", "at least one value");
        return values.stream().map(value -> text(key, value)).toList();
    }

    public YamlFields mapping(String key) {
        return new YamlFields(node(key));
    }

    /** A list of mappings; empty if the key is absent. */
    public List<YamlFields> mappings(String key) {
        return has(key) ? items(key).stream().map(YamlFields::new).toList() : List.of();
    }

    /** Fails at the line of a key, or at that of the mapping if the key is absent. */
    public void check(boolean valid, String key, String problem, String expected) {
        if (!valid) {
            throw invalid(node(key), key + " " + problem, expected);
        }
    }

    private List<Node> items(String key) {
        if (!(node(key) instanceof SequenceNode list) || list.getValue().size() > MAX_ITEMS) {
            throw invalid(node(key), key + " is not a list, or too long", "a list of at most " + MAX_ITEMS + " items");
        }
        return list.getValue();
    }

    private Node node(String key) {
        return fields.getOrDefault(key, mapping);
    }

    private static String text(String what, Node node) {
        String text = node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL) ? scalar.getValue() : "";
        if (text.isBlank() || text.length() > MAX_TEXT || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid(node, what + " has no usable value", "1 to " + MAX_TEXT + " characters on one line");
        }
        return text;
    }

    private static Invalid invalid(Node node, String problem, String expected) {
        return new Invalid(
                node.getStartMark()
                                .map(mark -> "line " + (mark.getLine() + 1) + ": ")
                                .orElse("")
                        + problem,
                expected);
    }
}
