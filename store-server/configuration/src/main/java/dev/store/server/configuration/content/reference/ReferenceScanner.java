package dev.store.server.configuration.content.reference;

import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.Reference.Kind;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Finds the references in the content of one entry. */
final class ReferenceScanner {
    /** The start of an unescaped placeholder, as the resolver reads it: an odd number of dollar signs, and an entry name. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{([\\w.@-]{1,256}+)/([\\w.@-]{0,256}+)(?=[:}])");

    private final EntryName name;
    private final Set<Reference> found = new LinkedHashSet<>();

    private ReferenceScanner(EntryName name) {
        this.name = name;
    }

    static List<Reference> scan(Content content) {
        if (!ReferenceIndex.mayRefer(content.entry().getContent())) {
            return List.of();
        }
        ReferenceScanner scanner = new ReferenceScanner(content.name());
        String text = content.text();
        scanner.addPlaceholders(text);
        JsonNode tree = text.indexOf('\\') < 0 ? null : content.tree();
        if (tree != null) {
            // A placeholder with a key gets the parsed value, in which escapes can have become another placeholder.
            scanner.addPlaceholders(tree, Collections.newSetFromMap(new IdentityHashMap<>()));
        }
        if (ImportFilter.mayNameImport(text)) {
            scanner.found.addAll(SpringImports.written(content));
        }
        return List.copyOf(scanner.found);
    }

    /** The placeholders of a text as they are written, with their targets. */
    static Map<String, EntryName> placeholders(String namespace, String text) {
        Map<String, EntryName> placeholders = new LinkedHashMap<>();
        Matcher start = PLACEHOLDER.matcher(text);
        // Searching for one character is many times faster than trying the pattern at each position.
        int from = text.indexOf('$');
        while (from >= 0 && start.find(from)) {
            int end = text.indexOf('}', start.end()) + 1;
            if (end == 0) {
                break;
            }
            placeholders.put(
                    text.substring(start.start(1) - 2, end), new EntryName(namespace, start.group(1), start.group(2)));
            from = text.indexOf('$', end);
        }
        return placeholders;
    }

    private void addPlaceholders(String text) {
        if (text.contains("${")) {
            placeholders(name.namespace(), text)
                    .values()
                    .forEach(target -> found.add(new Reference(target, Kind.PLACEHOLDER)));
        }
    }

    private void addPlaceholders(JsonNode node, Set<JsonNode> seen) {
        if (seen.add(node)) {
            addPlaceholders(node.asString(""));
            node.propertyNames().forEach(this::addPlaceholders);
            node.forEach(child -> addPlaceholders(child, seen));
        }
    }
}
