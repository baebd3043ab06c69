package dev.store.server.configuration.content.spring;

import dev.store.api.text.YamlErrors;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Reads a YAML file into properties as Spring Boot does: {@code a: {b: [1]}} becomes {@code a.b[0]=1}. */
public final class SpringYaml {
    private static final LoadSettings SETTINGS = LoadSettings.builder()
            .setSchema(Yaml11.READING)
            // FlatProperties limits what aliases expand to.
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .build();

    private final FlatProperties flat;

    private SpringYaml(BiConsumer<String, Property> listener) {
        this.flat = new FlatProperties(listener);
    }

    /**
     * Returns the properties of each document that is not empty.
     *
     * @throws UnreadableFileException if Spring Boot would reject the file
     */
    public static List<Map<String, Property>> read(String text, BiConsumer<String, Property> listener) {
        SpringYaml reader = new SpringYaml(listener);
        try {
            for (Node document : new Compose(SETTINGS).composeAllFromString(text)) {
                reader.document(document);
            }
        } catch (MarkedYamlEngineException e) {
            throw new UnreadableFileException(String.valueOf(e.getProblem()));
        } catch (YamlEngineException | NumberFormatException e) {
            throw new UnreadableFileException(YamlErrors.describe(e));
        } catch (StackOverflowError e) {
            // Publication limits the depth, but placeholders can insert further levels.
            throw new UnreadableFileException("it is nested too deeply");
        }
        return reader.flat.documents();
    }

    private void document(Node root) {
        if (root instanceof MappingNode mapping) {
            flat.startDocument();
            entries(mapping, 0).forEach((key, value) -> flatten(key, value, 1));
        } else if (!(root instanceof ScalarNode scalar && "".equals(valueOrEmpty(scalar)))
                && !(root instanceof SequenceNode list && list.getValue().isEmpty())) {
            flat.startDocument();
            flatten(FlatProperties.NOT_A_MAP, root, 1);
        }
    }

    private void flatten(String name, Node node, int depth) {
        flat.step(depth);
        if (node instanceof MappingNode mapping) {
            Map<String, Node> entries = entries(mapping, depth);
            if (entries.isEmpty()) {
                flat.put(name, new Property("", null));
            }
            entries.forEach((key, value) -> flatten(flat.child(name, key), value, depth + 1));
        } else if (node instanceof SequenceNode sequence) {
            List<Node> items = sequence.getValue();
            requireTag(node, Tag.SEQ);
            if (items.isEmpty()) {
                flat.put(name, new Property("", origin(node)));
            }
            for (int i = 0; i < items.size(); i++) {
                flatten(flat.child(name, "[" + i + "]"), items.get(i), depth + 1);
            }
        } else {
            flat.put(name, new Property(valueOrEmpty((ScalarNode) node), origin(node)));
        }
    }

    /** Returns the entries with merge keys applied. The map's own entries win, and then the earlier of the merged maps. */
    private Map<String, Node> entries(MappingNode mapping, int depth) {
        requireTag(mapping, Tag.MAP);
        Map<String, Node> entries = new LinkedHashMap<>();
        Set<String> own = new HashSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            flat.step(depth);
            Node value = entry.getValueNode();
            Tag tag = entry.getKeyNode().getTag();
            if (tag.equals(Yaml11.MERGE) || tag.equals(Tag.MERGE)) {
                for (Node merged : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
                    merge(merged, entries, depth);
                }
                continue;
            }
            String key = key(entry.getKeyNode());
            if (!own.add(key)) {
                throw at(entry.getKeyNode(), "the key is a duplicate in YAML 1.1; quote it");
            }
            entries.put(key, value);
        }
        return entries;
    }

    private void merge(Node merged, Map<String, Node> into, int depth) {
        if (!(merged instanceof MappingNode mapping)) {
            throw at(merged, "<< needs a map or a list of maps");
        }
        flat.step(depth);
        entries(mapping, depth + 1).forEach(into::putIfAbsent);
    }

    /** A key that is not a string becomes an index: {@code 404} is {@code [404]}, and {@code on} is {@code [true]}. */
    private static String key(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            throw at(node, "a key is a list or a map; quote it");
        }
        Object key = value(scalar);
        return key instanceof String text ? text : "[" + key + "]";
    }

    private static Object valueOrEmpty(ScalarNode scalar) {
        Object value = value(scalar);
        return value == null ? "" : value;
    }

    private static @Nullable Object value(ScalarNode scalar) {
        try {
            return Yaml11.value(scalar.getTag(), scalar.getValue());
        } catch (UnreadableFileException e) {
            throw at(scalar, String.valueOf(e.getMessage()));
        }
    }

    private static void requireTag(Node node, Tag tag) {
        if (!node.getTag().equals(tag)) {
            throw at(node, String.valueOf(Yaml11.unsupported(node.getTag()).getMessage()));
        }
    }

    private static UnreadableFileException at(Node node, String reason) {
        return new UnreadableFileException("at " + origin(node) + ", " + reason);
    }

    private static @Nullable String origin(Node node) {
        return node.getStartMark()
                .map(mark -> (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
                .orElse(null);
    }
}
