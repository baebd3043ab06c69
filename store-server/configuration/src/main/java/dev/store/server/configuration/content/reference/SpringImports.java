package dev.store.server.configuration.content.reference;

import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.api.text.FileText;
import dev.store.server.configuration.content.spring.FlatProperties;
import dev.store.server.configuration.content.spring.ImportLocation;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringJson;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.content.spring.SpringPlaceholders;
import dev.store.server.configuration.content.spring.SpringProperties;
import dev.store.server.configuration.content.spring.SpringYaml;
import dev.store.server.configuration.content.spring.UnreadableFileException;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.Reference.Kind;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds the Spring imports of one entry, with the parsers and the placeholder resolver of the Config Server endpoint. */
final class SpringImports {
    /** A noncharacter that stands for text which only a request, another entry or a hidden secret determines. */
    private static final String UNKNOWN = "\uFDD1";

    private static final Pattern NAME = Pattern.compile("[\\w.@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");
    private static final Pattern FROM_PLACEHOLDER = Pattern.compile("(?s)(?<!\\$)\\$++\\{.*");

    /** The start of a location outside Store, such as {@code file:}. */
    private static final Pattern FOREIGN = Pattern.compile("(?!store:)[\\w.+-]*+[:/]");

    private static final String STORE = "store:";

    private final EntryName name;
    private final List<Map<String, Property>> documents;
    private final Set<Reference> found = new LinkedHashSet<>();

    /** The document whose imports are being read. */
    private Map<String, Property> current = Map.of();

    private SpringImports(Content content) {
        this.name = content.name();
        // An entry that Spring cannot read imports nothing.
        this.documents = Objects.requireNonNullElse(content.springDocuments(), List.of());
    }

    /** The imports as they are written. Of a location with a placeholder, only the text before that is known. */
    static List<Reference> written(Content content) {
        SpringImports imports = new SpringImports(content);
        imports.locations(text -> text).forEach(location -> {
            String known = FROM_PLACEHOLDER.matcher(location.text()).replaceFirst("");
            if (known.equals(location.text())) {
                imports.add(location, Kind.IMPORT);
            } else {
                imports.addAllStartingWith(known);
            }
        });
        return List.copyOf(imports.found);
    }

    /** The imports of content in which Store's placeholders are resolved, after Spring has replaced its own. */
    static List<Reference> resolved(Content content) {
        SpringImports imports = new SpringImports(content);
        List<ImportLocation> certain = imports.locations(resolver(imports::certainValue));
        for (ImportLocation location : certain) {
            if (location.text().contains(UNKNOWN)) {
                imports.addUndetermined(location);
            } else {
                imports.add(location, Kind.IMPORT);
            }
        }
        // These hold unless another entry or a request overrides the other documents and the defaults.
        Map<String, String> own = new HashMap<>();
        imports.documents.forEach(document -> document.forEach((key, value) -> own.putIfAbsent(key, value.text())));
        Set<ImportLocation> likely = new LinkedHashSet<>(imports.locations(resolver(own::get)));
        certain.forEach(likely::remove);
        likely.forEach(location -> imports.add(location, Kind.POSSIBLE_IMPORT));
        return List.copyOf(imports.found);
    }

    /** The resolver first asks for a placeholder's whole text, with its default. */
    private @Nullable String certainValue(String property) {
        Property value = property.equals(SpringNames.ACTIVE_PROFILES) ? null : current.get(property);
        if (value != null) {
            return value.text();
        }
        return property.contains(":") ? null : UNKNOWN;
    }

    private static UnaryOperator<String> resolver(Function<String, @Nullable String> properties) {
        SpringPlaceholders placeholders = new SpringPlaceholders(
                properties, SpringPlaceholders.MAX_DIRECTIVE_CHARACTERS, bytes -> {}, IllegalArgumentException::new);
        return text -> {
            try {
                return placeholders.resolve(text).replace(Content.BLANK, UNKNOWN);
            } catch (IllegalArgumentException e) {
                return UNKNOWN;
            }
        };
    }

    private List<ImportLocation> locations(UnaryOperator<String> resolver) {
        List<ImportLocation> locations = new ArrayList<>();
        for (Map<String, Property> document : documents) {
            current = document;
            document.forEach((property, value) -> {
                String directive = SpringNames.directive(property);
                boolean joined = directive.equals(SpringNames.IMPORT);
                if (joined || directive.startsWith(SpringNames.IMPORT + "[")) {
                    String text = resolver.apply(value.text());
                    for (String item : joined ? text.split(",", -1) : new String[] {text}) {
                        locations.addAll(ImportLocation.parseList(joined ? item.trim() : item, name.group()));
                    }
                }
            });
        }
        return locations;
    }

    /** @param required the kind of an import without the prefix {@code optional:} */
    private void add(ImportLocation location, Kind required) {
        if (location.kind() == ImportLocation.Kind.APPLICATION) {
            boolean needsEntries = required == Kind.IMPORT
                    && !location.optional()
                    && !location.group().equals(name.group())
                    && !location.text().equals(STORE);
            add(location.group(), Reference.ANY, needsEntries ? Kind.IMPORT : Kind.OPTIONAL_IMPORT);
        } else if (NAME.matcher(location.name()).matches()) {
            add(location.group(), location.name(), location.isRequired() ? required : Kind.OPTIONAL_IMPORT);
            location.keys(List.of(), "-" + Reference.ANY)
                    .forEach(variants -> add(variants.getGroup(), variants.getName(), Kind.OPTIONAL_IMPORT));
        }
    }

    private void addUndetermined(ImportLocation location) {
        boolean inOneGroup =
                addAllStartingWith(location.text().substring(0, location.text().indexOf(UNKNOWN)));
        String entry = location.name();
        if (inOneGroup && location.isRequired() && entry.contains(UNKNOWN)) {
            String start = entry.substring(0, entry.indexOf(UNKNOWN));
            String end = entry.substring(entry.lastIndexOf(UNKNOWN) + 1);
            if (NAME.matcher(start + "x" + end).matches()) {
                add(location.group(), start + Reference.ANY + end, Kind.POSSIBLE_IMPORT);
            }
        }
    }

    /** Adds what a location with this start can reach, and returns whether that is one group. */
    private boolean addAllStartingWith(String start) {
        String known = start.replaceFirst("^optional:(\\./)?|^\\./", "");
        if (FOREIGN.matcher(known).lookingAt()) {
            return false;
        }
        if (known.startsWith(STORE) && known.contains("/")) {
            add(known.substring(STORE.length(), known.indexOf('/')), Reference.ANY, Kind.OPTIONAL_IMPORT);
        } else if (known.startsWith(STORE) || STORE.startsWith(known) || "optional:".startsWith(known)) {
            found.add(
                    new Reference(new EntryName(name.namespace(), Reference.ANY, Reference.ANY), Kind.COMPUTED_IMPORT));
            return false;
        } else {
            add(name.group(), Reference.ANY, Kind.OPTIONAL_IMPORT);
        }
        return true;
    }

    private void add(String group, String entry, Kind kind) {
        if (NAME.matcher(group).matches()) {
            found.add(new Reference(new EntryName(name.namespace(), group, entry), kind));
        }
    }

    /** The properties that Spring reads; null if it cannot read the content. */
    static @Nullable List<Map<String, Property>> parse(Content content) {
        String text = FileText.withoutMark(content.text());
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
    static boolean isRejected(Content resolved) {
        List<Map<String, Property>> documents = resolved.springDocuments();
        return documents == null
                || documents.stream()
                        .flatMap(document -> document.keySet().stream())
                        .map(SpringNames::directive)
                        .anyMatch(key -> key.equals(SpringNames.PROFILES) || key.equals(SpringNames.PROFILES + "[0]"));
    }

    /**
     * Whether a placeholder stands where its value can become an import. Values are escaped for their position, so a placeholder
     * below any other key cannot.
     */
    static boolean mayGainImports(Content content) {
        List<Map<String, Property>> documents = content.springDocuments();
        return documents == null
                ? content.hasPlaceholders()
                : documents.stream()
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
}
