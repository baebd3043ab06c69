package dev.store.server.configuration.delivery.spring;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.server.configuration.content.spring.ImportLocation;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringPlaceholders;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the configuration documents (property sources) of a Spring application from one group of configuration entries.
 * It follows Spring Boot's config data processing, which Spring Cloud Config Server runs on its repository.
 *
 * <p>There are three passes over the tree of imports: without conditions, with the cloud platform, and with the active
 * profiles. An entry is loaded once, by the import with the highest precedence that reaches it first.
 */
final class ConfigLoader {
    static final int MAX_DOCUMENTS = 2_000;
    static final int MAX_IMPORTS = 100;

    private final SpringEntrySource entries;
    private final ConfigRequest request;
    private final ImportNode.Children root;
    private final Set<ConfigKey> loaded = new HashSet<>();
    private final List<SpringDocument> unconditional = new ArrayList<>();
    private final SpringPlaceholders placeholders;
    private int documentCount;
    private int importCount;

    // Each is null until its pass begins.
    private @Nullable CloudPlatform platform;
    private @Nullable List<String> profiles;

    /** The document whose directives are being read. */
    private @Nullable SpringDocument current;

    private record Found(ConfigEntry entry, boolean profileSpecific) {}

    private ConfigLoader(SpringEntrySource entries, ConfigRequest request, String group) {
        this.entries = entries;
        this.request = request;
        this.placeholders = new SpringPlaceholders(
                this::lookUp,
                SpringPlaceholders.MAX_DIRECTIVE_CHARACTERS,
                entries.budget()::charge,
                SpringErrors::badRequest);
        this.root = new ImportNode.Children(List.of(ImportLocation.root(group)));
    }

    /** Returns the active documents by falling precedence. */
    static List<SpringDocument> load(
            SpringEntrySource entries, ConfigRequest request, String group, CloudPlatform detected) {
        return new ConfigLoader(entries, request, group).load(detected);
    }

    private List<SpringDocument> load(CloudPlatform detected) {
        loadBeforeProfiles();
        CloudPlatform active = enforcedPlatform(detected);
        platform = active;
        followImports();

        // The Spring Cloud Config client asks for "default" first, and then activates the profiles by itself.
        boolean clientActivates = request.profiles().get(0).equalsIgnoreCase("default");
        profiles = clientActivates
                ? request.profiles()
                : ActiveProfiles.of(request.profiles(), nodes(), active, placeholders::resolve);
        followImports();
        loadImports(root, null);

        nodes().forEach(node -> checkDirectives(node, clientActivates));
        return nodes().stream()
                .filter(node -> node.isActive(platform, profiles))
                .map(ImportNode::document)
                .toList();
    }

    private void loadBeforeProfiles() {
        loadImports(root, null);
        followImports();
    }

    private List<ImportNode> nodes() {
        return root.addTo(new ArrayList<>());
    }

    private CloudPlatform enforcedPlatform(CloudPlatform detected) {
        List<ImportNode> setting = nodes().stream()
                .filter(node -> node.directives().has(Directives.CLOUD_PLATFORM))
                .toList();
        for (ImportNode node : setting) {
            if (!node.isActive(null, null)) {
                throw node.directives()
                        .invalid(Directives.CLOUD_PLATFORM, "not allowed in a document with a condition");
            }
        }
        return setting.stream()
                .findFirst()
                .flatMap(node -> node.directives().value(Directives.CLOUD_PLATFORM))
                .flatMap(CloudPlatform::named)
                .orElse(detected);
    }

    private void followImports() {
        for (ImportNode next = nextToFollow(); next != null; next = nextToFollow()) {
            if (!next.children().loadedBeforeProfiles) {
                importCount += next.children().locations.size();
            }
            if (importCount > MAX_IMPORTS) {
                throw next.directives().invalid(Directives.IMPORT, "more than " + MAX_IMPORTS + " imports in total");
            }
            loadImports(next.children(), next);
        }
    }

    private @Nullable ImportNode nextToFollow() {
        for (ImportNode node : nodes()) {
            ImportNode.Children children = node.children();
            boolean done = profiles == null ? children.loadedBeforeProfiles : children.loadedAfterProfiles;
            if (!done && !children.locations.isEmpty() && node.isActive(platform, profiles)) {
                return node;
            }
        }
        return null;
    }

    private void loadImports(ImportNode.Children children, @Nullable ImportNode parent) {
        List<Found> found = new ArrayList<>();
        for (ImportLocation location : children.locations) {
            List<Found> own = find(location);
            if (parent != null && location.isRequired() && own.stream().allMatch(Found::profileSpecific)) {
                throw missing(parent, location);
            }
            found.addAll(own);
        }
        List<ImportNode> nodes = new ArrayList<>();
        for (int i = found.size() - 1; i >= 0; i--) {
            if (loaded.add(found.get(i).entry().getKey())) {
                addNodes(found.get(i), nodes);
            }
        }
        if (profiles == null) {
            children.loadedBeforeProfiles = true;
            children.beforeProfiles.addAll(nodes);
            return;
        }
        children.loadedAfterProfiles = true;
        children.afterProfiles.addAll(nodes);
        children.promoteProfileSpecific();
        if (parent == null) {
            followImports();
        }
    }

    /** Returns the entries of a location by rising precedence. */
    private List<Found> find(ImportLocation location) {
        List<String> applications = request.applications();
        List<ConfigKey> plain = location.keys(applications, "");
        List<ConfigKey> specific = Objects.requireNonNullElse(profiles, List.<String>of()).stream()
                .flatMap(profile -> location.keys(applications, "-" + profile).stream())
                .distinct()
                .toList();
        return Stream.concat(
                        entries.existing(plain).stream().map(entry -> new Found(entry, false)),
                        entries.existing(specific).stream().map(entry -> new Found(entry, true)))
                .toList();
    }

    private void addNodes(Found found, List<ImportNode> nodes) {
        List<SpringDocument> documents = entries.documents(found.entry());
        documentCount += documents.size();
        if (documentCount > MAX_DOCUMENTS) {
            throw SpringErrors.invalidConfiguration(
                    "with " + EntryReader.name(found.entry().getKey()) + ", the application has more than "
                            + MAX_DOCUMENTS + " documents; use fewer");
        }
        for (int i = documents.size() - 1; i >= 0; i--) {
            SpringDocument document = documents.get(i);
            current = document;
            ImportNode node = new ImportNode(document, found.profileSpecific(), placeholders::resolve);
            current = null;
            nodes.add(node);
            if (node.isActive(null, null)) {
                unconditional.add(document);
            }
        }
    }

    private static RuntimeException missing(ImportNode parent, ImportLocation location) {
        String reason = location.kind() == ImportLocation.Kind.FOREIGN
                ? "Store cannot import " + location.text() + "; name an entry as NAME or store:GROUP/NAME"
                : "the entry " + location.group() + "/" + location.name() + " does not exist; publish it";
        return parent.directives().invalid(Directives.IMPORT, reason + ", or add the prefix optional:");
    }

    private static void checkDirectives(ImportNode node, boolean clientActivates) {
        Directives directives = node.directives();
        if (directives.has(Directives.PROFILES)) {
            throw directives.invalid(Directives.PROFILES, "no longer supported; use " + Directives.ON_PROFILE);
        }
        for (String name : List.of(Directives.INCLUDE, Directives.ACTIVE, Directives.DEFAULT)) {
            if (node.isProfileSpecific() && !clientActivates && directives.has(name)) {
                throw directives.invalid(name, "not allowed in a profile-specific entry; use " + Directives.GROUP);
            }
        }
    }

    /** Looks up a placeholder in a directive. */
    private @Nullable String lookUp(String name) {
        if (name.equals(Directives.ACTIVE)) {
            return request.profile();
        }
        return Stream.concat(Stream.ofNullable(current), unconditional.stream())
                .map(document -> document.properties().get(name))
                .filter(Objects::nonNull)
                .map(Property::text)
                .findFirst()
                .orElse(null);
    }
}
