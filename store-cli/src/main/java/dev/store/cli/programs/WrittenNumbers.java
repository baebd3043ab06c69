package dev.store.cli.programs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Restores the spelling of YAML's numbers. A member sends the values of an entry as JSON, in which {@code 004217} is 4217 and
 * {@code 0x52} is 82. A variable or a file is text, so it gets the characters that the author wrote.
 */
final class WrittenNumbers {
    /** The member has already checked the content against its limits. */
    private static final LoadSettings SETTINGS = LoadSettings.builder()
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .build();

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    /** The fields of each mapping, with those that it merges. Aliases can lead to one mapping many times. */
    private final IdentityHashMap<MappingNode, Map<String, Node>> fields = new IdentityHashMap<>();

    private WrittenNumbers() {}

    /**
     * Returns the documents of a YAML text, with a string in place of each number that is spelled in another way.
     *
     * @param documents the values of the documents that are not empty
     */
    static List<@Nullable Object> restore(List<?> documents, String yaml) {
        try {
            WrittenNumbers numbers = new WrittenNumbers();
            List<@Nullable Object> restored = new ArrayList<>();
            for (Node node : new Compose(SETTINGS).composeAllFromString(yaml)) {
                boolean empty =
                        node instanceof ScalarNode scalar && scalar.isPlain() && NULLS.contains(scalar.getValue());
                if (!empty && restored.size() < documents.size()) {
                    restored.add(numbers.restore(documents.get(restored.size()), node));
                }
            }
            return restored;
        } catch (YamlEngineException e) {
            // The parser's message would quote the content, which may be secret.
            throw new Rejection("the spelling of the numbers in a YAML entry cannot be read", "");
        }
    }

    private @Nullable Object restore(@Nullable Object value, @Nullable Node node) {
        if (value instanceof Map<?, ?> map && node instanceof MappingNode mapping) {
            Map<String, Node> children = fields(mapping);
            Map<Object, @Nullable Object> restored = new LinkedHashMap<>();
            map.forEach((name, child) -> restored.put(name, restore(child, children.get(name.toString()))));
            return restored;
        }
        if (value instanceof List<?> list && node instanceof SequenceNode sequence) {
            List<@Nullable Object> restored = new ArrayList<>();
            for (int i = 0; i < list.size(); i++) {
                restored.add(restore(list.get(i), sequence.getValue().get(i)));
            }
            return restored;
        }
        // Decimals are strings already. Any other unquoted string equals its text.
        return (value instanceof Number || value instanceof String)
                        && node instanceof ScalarNode scalar
                        && scalar.isPlain()
                        && !scalar.getValue().equals(value.toString())
                ? scalar.getValue()
                : value;
    }

    private Map<String, Node> fields(MappingNode mapping) {
        Map<String, Node> known = fields.get(mapping);
        if (known != null) {
            return known;
        }
        Map<String, Node> found = new HashMap<>();
        fields.put(mapping, found);
        for (NodeTuple pair : mapping.getValue()) {
            if (!(pair.getKeyNode() instanceof ScalarNode key)) {
                continue;
            }
            Node value = pair.getValueNode();
            if (key.isPlain() && key.getValue().equals("<<")) {
                for (Node source : value instanceof SequenceNode sources ? sources.getValue() : List.of(value)) {
                    if (source instanceof MappingNode merged) {
                        fields(merged).forEach(found::putIfAbsent);
                    }
                }
            } else {
                found.put(key.getValue(), value);
            }
        }
        return found;
    }
}
