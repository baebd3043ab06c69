package dev.store.api.plan;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The selected entries and schemas of a source, and the part of a namespace that they are compared with. An entry is named
 * GROUP/NAME, and the schema of a group GROUP/.
 */
@Internal
public final class PlanSource {
    /** The Kubernetes sync sets this label on the entries that it writes. A plan never prunes them. */
    public static final String SYNC_LABEL = "kubernetes-owner";

    private final NavigableMap<String, ConfigDraft> drafts = new TreeMap<>();
    private final NavigableMap<String, ConfigDraft> withheld = new TreeMap<>();
    private final NavigableMap<String, ConfigSchema> schemas = new TreeMap<>();
    private final boolean draftsOnly;
    private final boolean prune;

    private final Set<String> scope;
    private final Set<String> selectedGroups;
    private final Set<String> selectedEntries;
    private final Set<String> namedSecrets;

    /** @param prune whether to delete what only the namespace has */
    public PlanSource(ConfigSource source, boolean prune) {
        this.prune = prune;
        this.draftsOnly = source.getDraftsOnly();
        this.scope = new TreeSet<>(source.getScopeList());
        this.selectedGroups = new TreeSet<>(source.getSelectedGroupsList());
        this.selectedEntries = names(source.getSelectedEntriesList());
        this.namedSecrets = names(source.getNamedSecretsList());
        source.getDraftsList().forEach(draft -> add(drafts, name(draft.getKey()), draft));
        source.getWithheldList().forEach(draft -> add(withheld, name(draft.getKey()), draft));
        source.getSchemasList().forEach(schema -> add(schemas, name(schema), schema));
        withheld.keySet().removeAll(drafts.keySet());
        if (draftsOnly && (prune || !schemas.isEmpty())) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, "drafts_only: set (expected: no prune and no schemas)");
        }
    }

    private <T> void add(Map<String, T> all, String name, T item) {
        if (includes(name) && all.put(name, item) != null) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, "source: has " + name + " twice (expected: each name at most once)");
        }
    }

    private static Set<String> names(List<ConfigKey> keys) {
        return keys.stream().map(PlanSource::name).collect(Collectors.toCollection(TreeSet::new));
    }

    public static String name(ConfigKey key) {
        return key.getGroup() + "/" + key.getName();
    }

    public static String name(ConfigSchema schema) {
        return schema.getGroup() + "/" + schema.getName();
    }

    public static String group(String name) {
        return name.substring(0, name.indexOf('/'));
    }

    /** Whether the plan covers an entry or a schema of the source. */
    private boolean includes(String name) {
        return (scope.isEmpty() || scope.contains(group(name)))
                && (!hasSelection()
                        || selectedGroups.contains(group(name))
                        || selectedEntries.contains(name)
                        || namedSecrets.contains(name));
    }

    /** Whether the plan covers an entry or a schema of the namespace, in one of the {@link #groupsToRead}. */
    public boolean covers(String name) {
        return draftsOnly ? drafts.containsKey(name) : includes(name);
    }

    private boolean hasSelection() {
        return !selectedGroups.isEmpty() || !selectedEntries.isEmpty();
    }

    /** Whether the plan may replace or delete a secret. */
    public boolean mayChangeSecret(String name) {
        return draftsOnly || namedSecrets.contains(name);
    }

    public boolean isNamedSecret(String name) {
        return namedSecrets.contains(name);
    }

    /** The groups of the namespace that the comparison needs; empty for all. */
    public Set<String> groupsToRead() {
        if (!hasSelection() && (prune || !scope.isEmpty())) {
            return scope;
        }
        Set<String> groups = new TreeSet<>(selectedGroups);
        Stream.of(selectedEntries, namedSecrets, drafts.keySet(), withheld.keySet(), schemas.keySet())
                .flatMap(Set::stream)
                .forEach(name -> groups.add(group(name)));
        return groups;
    }

    /** The entries of a group that are selected by name; empty if the plan needs the whole group or its schemas. */
    public List<String> onlySelectedEntries(String group) {
        String prefix = group + "/";
        String schema = schemas.ceilingKey(prefix);
        if (!hasSelection() || selectedGroups.contains(group) || (schema != null && schema.startsWith(prefix))) {
            return List.of();
        }
        return Stream.concat(selectedEntries.stream(), namedSecrets.stream())
                .filter(name -> name.startsWith(prefix))
                .toList();
    }

    /** The selected drafts, by name. */
    public Map<String, ConfigDraft> drafts() {
        return Collections.unmodifiableMap(drafts);
    }

    /** The selected entries whose content the source cannot provide. */
    public Map<String, ConfigDraft> withheld() {
        return Collections.unmodifiableMap(withheld);
    }

    public Map<String, ConfigSchema> schemas() {
        return Collections.unmodifiableMap(schemas);
    }

    public boolean draftsOnly() {
        return draftsOnly;
    }

    public boolean prune() {
        return prune;
    }

    /** The selected draft with its content; null if the source has none. */
    public @Nullable ConfigDraft draft(String name) {
        return drafts.get(name);
    }

    public Stream<ConfigKey> draftKeys() {
        return drafts.values().stream().map(ConfigDraft::getKey);
    }

    /** The content of a selected schema; empty if the source has none. */
    public ByteString schema(String name) {
        return schemas.getOrDefault(name, ConfigSchema.getDefaultInstance()).getSchema();
    }

    /** Fails if the selection names something that neither side has, which is most likely a typing error. */
    public void requireFound(Set<String> presentEntries, Set<String> presentSchemas) {
        Stream.concat(selectedEntries.stream(), namedSecrets.stream())
                .filter(name -> !has(name) && !presentEntries.contains(name))
                .findFirst()
                .ifPresent(name -> notFound("entry: " + name));
        Set<String> missing = new TreeSet<>(selectedGroups);
        Stream.of(drafts.keySet(), withheld.keySet(), schemas.keySet(), presentEntries, presentSchemas)
                .flatMap(Set::stream)
                .forEach(name -> missing.remove(group(name)));
        missing.stream().findFirst().ifPresent(group -> notFound("group: " + group));
    }

    /** Whether the source has or selects something of a group. */
    public boolean mentions(String group) {
        String prefix = group + "/";
        return hasSelection()
                || scope.contains(group)
                || Stream.<NavigableMap<String, ?>>of(drafts, withheld, schemas)
                        .map(items -> items.ceilingKey(prefix))
                        .anyMatch(name -> name != null && name.startsWith(prefix));
    }

    /** Whether the source has an entry, with or without its content. */
    public boolean has(String name) {
        return drafts.containsKey(name) || withheld.containsKey(name);
    }

    private static void notFound(String what) {
        throw new StoreException(ErrorCode.CONFIG_NOT_FOUND, what + " is in neither the source nor the target");
    }
}
