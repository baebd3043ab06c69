package dev.store.server.configuration.delivery.spring;

import dev.store.server.configuration.content.spring.SpringPlaceholders;
import dev.store.server.configuration.content.spring.Yaml11;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes the merged properties of an application as one file. */
final class MergedFiles {
    private static final DumpSettings YAML = DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSchema(Yaml11.WRITING)
            .build();

    /** The YAML library builds a tree of its own before it writes. */
    private static final long YAML_NODE_BYTES = 250;

    /** A character is in a growing buffer, in a string and in the body. */
    private static final long CHARACTER_BYTES = 6;

    private MergedFiles() {}

    /** Returns the properties as nested maps and lists. */
    static Map<String, Object> tree(List<SpringDocument> documents, boolean resolve, ResponseBudget budget) {
        return tree(documents, resolve, budget, 0);
    }

    private static Map<String, Object> tree(
            List<SpringDocument> documents, boolean resolve, ResponseBudget budget, long extraNodeBytes) {
        Map<String, Object> merged = MergedProperties.of(documents, budget);
        if (resolve) {
            SpringPlaceholders placeholders = MergedProperties.placeholders(documents, budget);
            merged.replaceAll(
                    (name, value) -> value instanceof String text ? placeholders.resolveTreeValue(text) : value);
        }
        return PropertyTree.of(merged, budget, extraNodeBytes);
    }

    static String yaml(List<SpringDocument> documents, boolean resolve, ResponseBudget budget) {
        Map<String, Object> tree = tree(documents, resolve, budget, YAML_NODE_BYTES);
        StringBuilder text = new StringBuilder();
        StreamDataWriter writer = new StreamDataWriter() {
            @Override
            public void write(String part) {
                write(part, 0, part.length());
            }

            @Override
            public void write(String part, int offset, int length) {
                budget.charge(CHARACTER_BYTES * length);
                text.append(part, offset, offset + length);
            }
        };
        // A file that is a list or a scalar is returned as such.
        new Dump(YAML).dump(tree.size() == 1 ? tree.getOrDefault("document", tree) : tree, writer);
        return text.toString();
    }

    static String properties(List<SpringDocument> documents, boolean resolve, ResponseBudget budget) {
        SpringPlaceholders placeholders = MergedProperties.placeholders(documents, budget);
        StringBuilder text = new StringBuilder();
        MergedProperties.of(documents, budget).forEach((name, value) -> {
            int start = text.length();
            escape(text, resolve ? placeholders.resolve(name) : name, true);
            text.append(": ");
            escape(text, resolve ? placeholders.resolve(value.toString()) : value.toString(), false);
            text.append('\n');
            budget.charge(CHARACTER_BYTES * (text.length() - start));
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
