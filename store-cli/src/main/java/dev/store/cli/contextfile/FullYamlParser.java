package dev.store.cli.contextfile;

import dev.store.api.text.YamlErrors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/** Parses a contexts file with a full YAML parser, which accepts comments, all quoting styles, lists and JSON. */
final class FullYamlParser {
    private static final Set<String> NODE_SECTIONS = Set.of(
            "access",
            "adapters",
            "audit",
            "backup",
            "checks",
            "client",
            "cluster",
            "console",
            "consul",
            "dns",
            "history",
            "http",
            "limits",
            "log",
            "node",
            "peer",
            "raft",
            "secrets",
            "snapshot",
            "tls",
            "tracing",
            "zookeeper");

    private FullYamlParser() {}

    /**
     * Parses the text of a contexts file.
     *
     * @throws IllegalArgumentException if the text is not YAML, or not a valid contexts file
     */
    static ClusterContexts read(String text) {
        Object document = load(text);
        if (document == null || "".equals(document)) {
            return ClusterContexts.NONE;
        }
        String current = "";
        Map<String, ClusterContext> all = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : mapping("the file", document).entrySet()) {
            switch (String.valueOf(entry.getKey())) {
                case "current" -> current = scalar("current", entry.getValue());
                case "contexts" ->
                    mapping("contexts", entry.getValue())
                            .forEach((name, fields) -> all.put(
                                    ClusterContexts.requireValidName(String.valueOf(name)),
                                    parseContext(String.valueOf(name), fields)));
                default -> throw unknown("", entry.getKey(), List.of("current", "contexts"));
            }
        }
        return new ClusterContexts(current, all);
    }

    /** Returns whether the text has a section of a node's settings, and nothing of a contexts file. */
    static boolean isNodeSettings(String text) {
        return load(text) instanceof Map<?, ?> top
                && !top.containsKey("contexts")
                && !top.containsKey("current")
                && top.keySet().stream()
                        .anyMatch(key ->
                                NODE_SECTIONS.contains(String.valueOf(key).split("\\.", 2)[0]));
    }

    private static @Nullable Object load(String text) {
        // Read all values as strings, so that a token of digits does not become a number.
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new FailsafeSchema())
                // The parser gives an empty value this tag, which the schema does not have.
                .setTagConstructors(Map.of(Tag.NULL, node -> ""))
                .setMaxAliasesForCollections(10)
                .build();
        try {
            return new Load(settings).loadFromString(text);
        } catch (MarkedYamlEngineException e) {
            throw new IllegalArgumentException(
                    e.getProblemMark()
                                    .map(mark -> "line " + (mark.getLine() + 1) + ": ")
                                    .orElse("") + e.getProblem() + " (expected: YAML)",
                    e);
        } catch (YamlEngineException | NumberFormatException e) {
            throw new IllegalArgumentException(YamlErrors.describe(e) + " (expected: YAML)", e);
        }
    }

    private static ClusterContext parseContext(String name, Object fields) {
        Map<String, String> known = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : mapping(name, fields).entrySet()) {
            String field = String.valueOf(entry.getKey());
            if (!ClusterContext.FIELDS.contains(field)) {
                throw unknown(name + ".", field, ClusterContext.FIELDS);
            }
            known.put(field, scalar(name + "." + field, entry.getValue()));
        }
        return new ClusterContext(known);
    }

    private static Map<?, ?> mapping(String where, Object value) {
        if (value instanceof Map<?, ?> mapping) {
            return mapping;
        }
        if (value == null || "".equals(value)) {
            return Map.of();
        }
        throw new IllegalArgumentException(where + ": not a mapping (expected: NAME: VALUE on each line)");
    }

    private static String scalar(String where, Object value) {
        if (value instanceof List<?> list) {
            List<String> texts = new ArrayList<>();
            list.forEach(each -> texts.add(scalar(where, each)));
            return String.join(",", texts);
        }
        if (value instanceof Map<?, ?>) {
            throw new IllegalArgumentException(where + ": a nested mapping (expected: a string)");
        }
        String text = value == null ? "" : String.valueOf(value);
        return text.equals("null") || text.equals("~") ? "" : text;
    }

    private static IllegalArgumentException unknown(String where, Object name, List<String> expected) {
        return new IllegalArgumentException(
                "\"" + where + name + "\" is an unknown key (expected: " + String.join(", ", expected) + ")");
    }
}
