package dev.store.server.compat.spring;

import dev.store.server.core.spring.Yaml11;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes the merged properties of an application as one file. */
final class MergedFiles {
    private static final DumpSettings YAML = DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSchema(Yaml11.WRITING)
            .build();

    private MergedFiles() {}

    /** Returns the properties as nested maps and lists. */
    static Map<String, Object> tree(List<SpringDocument> documents, boolean resolve) {
        Map<String, Object> merged = MergedProperties.of(documents);
        if (resolve) {
            SpringPlaceholders placeholders = MergedProperties.placeholders(documents);
            merged.replaceAll(
                    (name, value) -> value instanceof String text ? placeholders.resolveTreeValue(text) : value);
        }
        return PropertyTree.of(merged);
    }

    static String yaml(List<SpringDocument> documents, boolean resolve) {
        Map<String, Object> tree = tree(documents, resolve);
        // A file that is a list or a scalar is returned as such.
        return new Dump(YAML).dumpToString(tree.size() == 1 ? tree.getOrDefault("document", tree) : tree);
    }

    static String properties(List<SpringDocument> documents, boolean resolve) {
        SpringPlaceholders placeholders = MergedProperties.placeholders(documents);
        StringBuilder text = new StringBuilder();
        MergedProperties.of(documents).forEach((name, value) -> {
            escape(text, resolve ? placeholders.resolve(name) : name, true);
            text.append(": ");
            escape(text, resolve ? placeholders.resolve(value.toString()) : value.toString(), false);
            text.append('\n');
        });
        return text.toString();
    }

    /** Escapes the characters that {@link java.util.Properties} would otherwise misread. */
    private static void escape(StringBuilder text, String part, boolean isName) {
        for (int i = 0; i < part.length(); i++) {
            char c = part.charAt(i);
            switch (c) {
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\\' -> text.append("\\\\");
                case ' ', '\t', '\f' ->
                    text.append(isName || i == 0 ? "\\" : "").append(c);
                case ':', '=' -> text.append(isName ? "\\" : "").append(c);
                case '#', '!' -> text.append(isName && i == 0 ? "\\" : "").append(c);
                default -> text.append(c);
            }
        }
    }
}
