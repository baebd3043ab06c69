package dev.store.server.configuration.delivery.spring;

import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringJson;
import dev.store.server.configuration.content.spring.SpringProperties;
import dev.store.server.configuration.content.spring.SpringYaml;
import dev.store.server.configuration.content.spring.UnreadableFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One document of a configuration entry, which Spring calls a property source.
 *
 * @param name the source's name, in which the Spring Cloud Config client looks for the profile
 * @param revision the revision of the entry's version
 * @param directives the properties that control the loading of the configuration
 */
record SpringDocument(
        String name, String group, long revision, Map<String, Property> properties, Directives directives) {
    private static final long YAML_NODE_BYTES = 300;

    static List<SpringDocument> parse(ConfigEntry entry, ResponseBudget budget) {
        String name = "store:" + EntryReader.name(entry.getKey());
        List<Map<String, Property>> contents;
        try {
            contents = contents(entry, budget);
        } catch (UnreadableFileException e) {
            throw SpringErrors.invalidConfiguration(
                    "Spring cannot read " + EntryReader.name(entry.getKey()) + ": " + e.getMessage());
        }
        List<SpringDocument> documents = new ArrayList<>();
        for (Map<String, Property> properties : contents) {
            String source = contents.size() == 1 ? name : name + " (document #" + documents.size() + ")";
            documents.add(new SpringDocument(
                    source,
                    entry.getKey().getGroup(),
                    entry.getRevision(),
                    properties,
                    new Directives(source, properties)));
        }
        return documents;
    }

    private static List<Map<String, Property>> contents(ConfigEntry entry, ResponseBudget budget) {
        String content = entry.getContent().toStringUtf8();
        String text = FileText.withoutMark(content);
        return switch (ConfigTypes.of(entry)) {
            case CONFIG_TYPE_YAML -> yaml(text, budget);
            case CONFIG_TYPE_PROPERTIES -> SpringProperties.read(text, budget::chargeProperty);
            case CONFIG_TYPE_JSON -> SpringJson.read(text, budget::chargeProperty);
            case CONFIG_TYPE_TOML, CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV -> {
                if (entry.getJson().isEmpty()) {
                    throw SpringErrors.invalidConfiguration(EntryReader.name(entry.getKey()) + " is not valid "
                            + ConfigTypes.of(entry).name().replace("CONFIG_TYPE_", "")
                            + " after its placeholders have been replaced");
                }
                yield SpringJson.read(entry.getJson().toStringUtf8(), budget::chargeProperty);
            }
            case CONFIG_TYPE_TEXT, CONFIG_TYPE_XML, UNRECOGNIZED ->
                throw SpringErrors.invalidConfiguration("type of " + EntryReader.name(entry.getKey()) + ": "
                        + entry.getType().name().replace("CONFIG_TYPE_", "").toLowerCase(Locale.ROOT)
                        + " (expected: yaml, properties, json, toml, ini or dotenv)");
        };
    }

    /** The parser builds a tree before the first property, so its nodes are estimated from the punctuation. */
    private static List<Map<String, Property>> yaml(String text, ResponseBudget budget) {
        long nodes = text.chars()
                .map(c -> c == ':' || c == '?' ? 2 : ",-[{".indexOf(c) >= 0 ? 1 : 0)
                .sum();
        long treeBytes = YAML_NODE_BYTES * Math.min(nodes, 2L * Limits.CONFIG_CONTENT_VALUES);
        budget.charge(treeBytes);
        List<Map<String, Property>> documents = SpringYaml.read(text, budget::chargeProperty);
        budget.release(treeBytes);
        return documents;
    }

    long characters() {
        return properties.entrySet().stream()
                .mapToLong(property ->
                        property.getKey().length() + property.getValue().text().length())
                .sum();
    }
}
