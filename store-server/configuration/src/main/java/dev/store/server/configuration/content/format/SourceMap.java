package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.format.Assignments;
import dev.store.api.format.JsonComments;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigType;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;

/**
 * The line and column of a value in well-formed content, and those of its children. Schemas check a tree without
 * positions, so an editor needs this map to mark a violation in the text. A member of an object has the position of
 * its key.
 *
 * <p>JSON, YAML, INI and dotenv positions come from their parsers. The TOML and properties parsers report none, so their lines are
 * scanned for keys; a value inside a TOML array or inline table gets the position of the enclosing key.
 *
 * @param line counted from 1; 0 if unknown
 * @param children by key or by index
 */
public record SourceMap(int line, int column, Map<String, SourceMap> children) {
    private static final Pattern PROPERTY = Pattern.compile("\\s*+([^#!\\s=:][^\\s=:]*+)");
    private static final Pattern TOML_KEY = Pattern.compile("\\s*+(\\[{0,2}+)([^#=\\[\\]{]++)[=\\]]");

    /** Maps content that {@link ContentParser} has accepted. */
    public static SourceMap of(ConfigType type, ByteString content) {
        String text = FileText.withoutMark(content.toStringUtf8());
        SourceMap root = at(1, 1);
        switch (type) {
            case CONFIG_TYPE_JSON -> json(JsonComments.blank(text), root);
            case CONFIG_TYPE_YAML -> {
                for (Node document : new Compose(YamlContent.SETTINGS).composeAllFromString(text)) {
                    yaml(document, new IdentityHashMap<>()).forEach(root.children::putIfAbsent);
                }
            }
            case CONFIG_TYPE_TOML -> toml(text, root);
            case CONFIG_TYPE_PROPERTIES -> properties(text, root);
            case CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV -> assignments(type, text, root);
            default -> {
                // Text and XML have no tree.
            }
        }
        return root;
    }

    /**
     * Follows a path as far as the content has it. Policies may spell a key in several ways, and may write a list of
     * one item as that item, so the path need not match exactly.
     */
    public SourceMap find(List<String> path) {
        SourceMap node = this;
        for (String step : path) {
            SourceMap child = node.child(step);
            if (child != null) {
                node = child;
            } else if (!step.equals("0")) {
                break;
            }
        }
        return node;
    }

    private @Nullable SourceMap child(String step) {
        SourceMap exact = children.get(step);
        if (exact != null) {
            return exact;
        }
        String wanted = stem(step);
        return children.entrySet().stream()
                .filter(child -> stem(child.getKey()).equals(wanted))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    /** A key without case, separators and plural ending. */
    private static String stem(String key) {
        String plain = key.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
        plain = plain.endsWith("s") ? plain.substring(0, plain.length() - 1) : plain;
        return plain.endsWith("e") ? plain.substring(0, plain.length() - 1) : plain;
    }

    private static SourceMap at(int line, int column) {
        return new SourceMap(line, column, new HashMap<>());
    }

    private static void json(String text, SourceMap root) {
        try (JsonParser parser = JsonContent.MAPPER.createParser(text)) {
            parser.nextToken();
            json(parser, root);
        }
    }

    private static void json(JsonParser parser, SourceMap parent) {
        if (!parser.currentToken().isStructStart()) {
            return;
        }
        while (!parser.nextToken().isStructEnd()) {
            TokenStreamLocation start = parser.currentTokenLocation();
            SourceMap child = at(start.getLineNr(), start.getColumnNr());
            if (parser.currentToken() == JsonToken.PROPERTY_NAME) {
                parent.children.put(parser.currentName(), child);
                parser.nextToken();
            } else {
                parent.children.put(String.valueOf(parent.children.size()), child);
            }
            json(parser, child);
        }
    }

    /** Aliases share the children of their anchor, so the map is no larger than the text. */
    private static Map<String, SourceMap> yaml(Node node, IdentityHashMap<Node, Map<String, SourceMap>> seen) {
        Map<String, SourceMap> known = node instanceof ScalarNode ? Map.of() : seen.get(node);
        if (known != null) {
            return known;
        }
        Map<String, SourceMap> children = new HashMap<>();
        seen.put(node, children);
        if (node instanceof MappingNode mapping) {
            for (NodeTuple member : mapping.getValue()) {
                if (member.getKeyNode() instanceof ScalarNode key) {
                    children.put(key.getValue(), startOf(key, yaml(member.getValueNode(), seen)));
                }
            }
        } else if (node instanceof SequenceNode sequence) {
            for (Node item : sequence.getValue()) {
                children.put(String.valueOf(children.size()), startOf(item, yaml(item, seen)));
            }
        }
        return children;
    }

    private static SourceMap startOf(Node node, Map<String, SourceMap> children) {
        return node.getStartMark()
                .map(mark -> new SourceMap(mark.getLine() + 1, mark.getColumn() + 1, children))
                .orElseGet(() -> new SourceMap(0, 0, children));
    }

    private static void properties(String text, SourceMap root) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher key = PROPERTY.matcher(lines.get(i));
            if (key.lookingAt() && (i == 0 || !lines.get(i - 1).endsWith("\\"))) {
                root.children.put(key.group(1), at(i + 1, key.start(1) + 1));
            }
        }
    }

    private static void assignments(ConfigType type, String text, SourceMap root) {
        Assignments parsed = AssignmentsContent.ifAny(type, text);
        if (parsed == null) {
            return;
        }
        parsed.sections()
                .forEach(section -> root.children.putIfAbsent(section.name(), at(section.line(), section.column())));
        for (Assignments.Assignment value : parsed.values()) {
            SourceMap parent = value.section() == null ? root : root.children.getOrDefault(value.section(), root);
            parent.children.put(value.key(), at(value.line(), value.column()));
        }
    }

    private static void toml(String text, SourceMap root) {
        List<String> lines = text.lines().toList();
        SourceMap table = root;
        for (int i = 0; i < lines.size(); i++) {
            Matcher key = TOML_KEY.matcher(lines.get(i));
            if (!key.lookingAt()) {
                continue;
            }
            int brackets = key.group(1).length();
            SourceMap node = brackets == 0 ? table : root;
            String[] parts = key.group(2).split("\\.", Limits.CONFIG_CONTENT_DEPTH);
            for (String part : parts) {
                // A header refers to the last table of an array of tables.
                node = node.children.getOrDefault(String.valueOf(node.children.size() - 1), node);
                SourceMap created = at(i + 1, key.start(1) + 1);
                node = node.children.computeIfAbsent(
                        part.strip().replace("\"", "").replace("'", ""), name -> created);
            }
            if (brackets == 2) {
                table = at(i + 1, key.start(1) + 1);
                node.children.put(String.valueOf(node.children.size()), table);
            } else if (brackets == 1) {
                table = node;
            }
        }
    }
}
