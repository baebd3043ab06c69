package dev.store.server.service.configuration.reference;

import com.fasterxml.jackson.databind.JsonNode;
import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.server.core.spring.FlatProperties;
import dev.store.server.core.spring.ImportLocation;
import dev.store.server.core.spring.Property;
import dev.store.server.core.spring.SpringJson;
import dev.store.server.core.spring.SpringNames;
import dev.store.server.core.spring.SpringProperties;
import dev.store.server.core.spring.SpringYaml;
import dev.store.server.core.spring.UnreadableFileException;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.Reference;
import dev.store.server.service.configuration.state.Reference.Kind;
import dev.store.server.service.configuration.state.ReferenceIndex;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the references in the content of one entry. */
final class ReferenceScanner {
    /** The start of an unescaped placeholder, as the resolver reads it: an odd number of dollar signs, and an entry name. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{([\\w.@-]{1,256}+)/([\\w.@-]{0,256}+)(?=[:}])");

    private static final Pattern NAME = Pattern.compile("[\\w.@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");
    private static final Pattern MAY_IMPORT = Pattern.compile("(?i)i[-_]*+m[-_]*+p[-_]*+o[-_]*+r[-_]*+t|\\\\[ux]");

    /** The start of a location outside Store, such as {@code file:}. */
    private static final Pattern FOREIGN = Pattern.compile("(?!store:)[\\w.+-]*+[:/]");

    private static final Pattern PROPERTY = Pattern.compile("\\$\\{([^${}:/]++)(?::[^${}]*+)?}");

    private final EntryName name;
    private final Set<Reference> found = new LinkedHashSet<>();

    /** The entry's own properties, if the placeholders of Spring in its imports are replaced; otherwise null. */
    private @Nullable Map<String, String> properties;

    private ReferenceScanner(EntryName name) {
        this.name = name;
    }

    static List<Reference> scan(Content content) {
        if (!ReferenceIndex.mayRefer(content.entry().getContent())) {
            return List.of();
        }
        ReferenceScanner scanner = new ReferenceScanner(content.name());
        String text = content.entry().getContent().toStringUtf8();
        scanner.addPlaceholders(text);
        JsonNode tree = text.indexOf('\\') < 0 ? null : content.tree();
        if (tree != null) {
            // A placeholder with a key gets the parsed value, in which escapes can have become another placeholder.
            scanner.addPlaceholders(tree, Collections.newSetFromMap(new IdentityHashMap<>()));
        }
        if (MAY_IMPORT.matcher(text).find()) {
            scanner.addImports(content);
        }
        return List.copyOf(scanner.found);
    }

    /** The imports of resolved content. */
    static List<Reference> imports(Content resolved) {
        ReferenceScanner scanner = new ReferenceScanner(resolved.name());
        scanner.addImports(resolved);
        return List.copyOf(scanner.found);
    }

    /** The imports of resolved content, with Spring's placeholders replaced as far as the content itself has their values. */
    static List<Reference> computedImports(Content resolved) {
        ReferenceScanner scanner = new ReferenceScanner(resolved.name());
        scanner.properties = new HashMap<>();
        scanner.addImports(resolved);
        return List.copyOf(scanner.found);
    }

    /** The placeholders of a text as they are written, with their targets. */
    static Map<String, EntryName> placeholders(String namespace, String text) {
        Map<String, EntryName> placeholders = new LinkedHashMap<>();
        Matcher start = PLACEHOLDER.matcher(text);
        int from = 0;
        while (start.find(from)) {
            from = text.indexOf('}', start.end()) + 1;
            if (from == 0) {
                break;
            }
            placeholders.put(
                    text.substring(start.start(1) - 2, from), new EntryName(namespace, start.group(1), start.group(2)));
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
            addPlaceholders(node.asText());
            node.fieldNames().forEachRemaining(this::addPlaceholders);
            node.forEach(child -> addPlaceholders(child, seen));
        }
    }

    /** The properties that Spring reads; null if it cannot read the content. */
    private static @Nullable List<Map<String, Property>> documents(Content content) {
        String marked = content.entry().getContent().toStringUtf8();
        String text = marked.startsWith("\uFEFF") ? marked.substring(1) : marked;
        BiConsumer<String, Property> none = (property, value) -> {};
        try {
            return switch (ConfigTypes.of(content.entry())) {
                case CONFIG_TYPE_YAML -> SpringYaml.read(text, none);
                case CONFIG_TYPE_PROPERTIES -> SpringProperties.read(text, none);
                case CONFIG_TYPE_JSON -> SpringJson.read(text, none);
                case CONFIG_TYPE_TOML, CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV -> {
                    JsonNode tree = content.tree();
                    yield tree == null ? List.of() : SpringJson.read(tree.toString(), none);
                }
                case CONFIG_TYPE_TEXT, CONFIG_TYPE_XML, UNRECOGNIZED -> List.of();
            };
        } catch (UnreadableFileException e) {
            return null;
        }
    }

    /** Whether Spring refuses to load resolved content. */
    static boolean isRejectedBySpring(Content resolved) {
        List<Map<String, Property>> documents = documents(resolved);
        return documents == null
                || documents.stream()
                        .flatMap(document -> document.keySet().stream())
                        .filter(key -> key.regionMatches(true, 0, "spring", 0, 6))
                        .map(SpringNames::uniform)
                        .anyMatch(key -> key.equals(SpringNames.PROFILES) || key.equals(SpringNames.PROFILES + "[0]"));
    }

    /**
     * Whether a placeholder stands where its value can become an import. Values are escaped for their position, so a placeholder
     * below any other key cannot.
     */
    static boolean mayGainImports(Content content) {
        List<Map<String, Property>> documents = documents(content);
        return documents == null
                || documents.stream()
                        .flatMap(document -> document.entrySet().stream())
                        .anyMatch(property -> mayBecomeImport(property.getKey(), property.getValue()));
    }

    private static boolean mayBecomeImport(String key, Property value) {
        int placeholder = key.indexOf("${");
        if (placeholder < 0 && !value.text().contains("${")) {
            return false;
        }
        String known = SpringNames.uniform(placeholder < 0 ? key : key.substring(0, placeholder));
        return key.equals(FlatProperties.NOT_A_MAP)
                || SpringNames.IMPORT.startsWith(known)
                || known.startsWith(SpringNames.IMPORT);
    }

    private void addImports(Content content) {
        // An entry that Spring cannot read imports nothing.
        List<Map<String, Property>> documents = Objects.requireNonNullElse(documents(content), List.of());
        Map<String, String> own = properties;
        if (own != null) {
            documents.forEach(document -> document.forEach((key, value) -> own.putIfAbsent(key, value.text())));
        }
        documents.forEach(document -> document.forEach(this::addImports));
    }

    private String replaced(String location) {
        Map<String, String> own = properties;
        return own == null
                ? location
                : PROPERTY.matcher(location).replaceAll(placeholder -> {
                    String value = own.get(placeholder.group(1));
                    boolean usable = value != null && value.length() <= 2 * Limits.CONFIG_NAME_CHARACTERS;
                    return Matcher.quoteReplacement(usable ? value : placeholder.group());
                });
    }

    private void addImports(String property, Property value) {
        String uniform = property.regionMatches(true, 0, "spring", 0, 6) ? SpringNames.uniform(property) : "";
        boolean joined = uniform.equals(SpringNames.IMPORT);
        if (joined || uniform.startsWith(SpringNames.IMPORT + "[")) {
            for (String item : joined ? value.text().split(",", -1) : new String[] {value.text()}) {
                ImportLocation.parseList(replaced(joined ? item.trim() : item), name.group())
                        .forEach(this::addImport);
            }
        }
    }

    private void addImport(ImportLocation location) {
        if (location.text().contains("${")) {
            addComputedImport(location.text().replaceFirst("^optional:(\\./)?|^\\./", ""));
        } else if (location.kind() == ImportLocation.Kind.APPLICATION) {
            boolean required = !location.optional()
                    && !location.group().equals(name.group())
                    && !location.text().equals("store:");
            add(location.group(), Reference.ANY, required ? Kind.IMPORT : Kind.OPTIONAL_IMPORT);
        } else if (NAME.matcher(location.name()).matches()) {
            add(location.group(), location.name(), location.isRequired() ? Kind.IMPORT : Kind.OPTIONAL_IMPORT);
            location.keys(List.of(), "-" + Reference.ANY)
                    .forEach(variants -> add(variants.getGroup(), variants.getName(), Kind.OPTIONAL_IMPORT));
        }
    }

    /** Only the text before the first placeholder is known. */
    private void addComputedImport(String location) {
        String known = location.substring(0, location.indexOf("${"));
        if (FOREIGN.matcher(known).lookingAt()) {
            return;
        }
        if (known.startsWith("store:") && known.contains("/")) {
            add(known.substring("store:".length(), known.indexOf('/')), Reference.ANY, Kind.OPTIONAL_IMPORT);
        } else if (known.isEmpty() || known.startsWith("store:")) {
            found.add(
                    new Reference(new EntryName(name.namespace(), Reference.ANY, Reference.ANY), Kind.COMPUTED_IMPORT));
        } else {
            add(name.group(), Reference.ANY, Kind.OPTIONAL_IMPORT);
        }
    }

    private void add(String group, String entry, Kind kind) {
        if (NAME.matcher(group).matches()) {
            found.add(new Reference(new EntryName(name.namespace(), group, entry), kind));
        }
    }
}
