package dev.store.server.configuration.content.reference;

import com.google.protobuf.ByteString;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.model.names.EntryName;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One version of an entry in plain text, with what has been parsed of it so far. Only {@link #entry} and {@link #tree} are thread-safe. */
public final class Content {
    /** Replaces each value of a hidden secret. It fits at any position, and can be recognized in a result. */
    static final String BLANK = "907090709";

    private final EntryName name;
    private final ConfigEntry entry;
    private @Nullable String text;
    private @Nullable List<Reference> references;
    private @Nullable JsonNode tree;
    private boolean parsed;
    private @Nullable Boolean mayGainImports;
    private @Nullable Content blanked;
    private @Nullable List<Map<String, Property>> springDocuments;
    private boolean parsedForSpring;

    public Content(EntryName name, ConfigEntry entry) {
        this.name = name;
        this.entry = entry;
    }

    EntryName name() {
        return name;
    }

    ConfigEntry entry() {
        return entry;
    }

    String text() {
        if (text == null) {
            text = entry.getContent().toStringUtf8();
        }
        return text;
    }

    List<Reference> references() {
        if (references == null) {
            references = ReferenceScanner.scan(this);
        }
        return references;
    }

    boolean hasPlaceholders() {
        return references().stream().anyMatch(reference -> reference.kind() == Reference.Kind.PLACEHOLDER);
    }

    /** Whether the resolved content can have imports that {@link #references} lacks. */
    boolean mayGainImports() {
        if (mayGainImports == null) {
            mayGainImports = ReferenceIndex.mayRefer(entry.getContent())
                    && ImportFilter.mayGainImports(ConfigTypes.of(entry), text())
                    && SpringImports.mayGainImports(this);
        }
        return mayGainImports;
    }

    /** The values as they are written, which must not be changed; null if the format has no keys. */
    synchronized @Nullable JsonNode tree() {
        if (!parsed) {
            tree = ContentParser.verbatimTreeIfAny(ConfigTypes.of(entry), entry.getContent());
            parsed = true;
        }
        return tree;
    }

    /** The properties that Spring reads; null if it cannot read the content. */
    @Nullable
    List<Map<String, Property>> springDocuments() {
        if (!parsedForSpring) {
            springDocuments = SpringImports.parse(this);
            parsedForSpring = true;
        }
        return springDocuments;
    }

    /** Frees everything but the entry and its references. */
    synchronized void dropParsed() {
        text = null;
        tree = null;
        parsed = false;
        blanked = null;
        springDocuments = null;
        parsedForSpring = false;
    }

    /** A copy with the same keys and harmless values. Whether a value fits somewhere would reveal its length and its characters. */
    Content blanked() {
        if (blanked == null) {
            JsonNode values = tree();
            blanked = new Content(
                    name,
                    entry.toBuilder().setContent(ByteString.copyFromUtf8(BLANK)).build());
            blanked.tree = values == null ? null : blank(values, new IdentityHashMap<>());
            blanked.parsed = true;
        }
        return blanked;
    }

    /** YAML's aliases share nodes, so each is copied once. */
    private static JsonNode blank(JsonNode node, IdentityHashMap<JsonNode, JsonNode> copies) {
        JsonNode known = node.isContainer() ? copies.get(node) : IntNode.valueOf(Integer.parseInt(BLANK));
        if (known != null) {
            return known;
        }
        if (node.isArray()) {
            ArrayNode items = JsonNodeFactory.instance.arrayNode();
            copies.put(node, items);
            node.forEach(item -> items.add(blank(item, copies)));
            return items;
        }
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        copies.put(node, fields);
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            fields.set(field.getKey(), blank(field.getValue(), copies));
        }
        return fields;
    }
}
