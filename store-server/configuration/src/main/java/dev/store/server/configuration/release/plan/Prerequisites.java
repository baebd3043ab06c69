package dev.store.server.configuration.release.plan;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.graph.Traverser;
import dev.store.api.format.ConfigTypes;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds which changes of a valid plan must not come after which others. It tries each pair of related changes, with one made
 * and the other not. {@code Config.Apply} validates every step again, so a rare case of three changes cannot break anything.
 *
 * @param proposed the new versions and the deletions
 */
record Prerequisites(
        ConfigView view,
        ConfigKeyspaceReader stored,
        ReferenceCheck references,
        PlanSource source,
        Map<EntryName, ConfigEntry> proposed) {

    void link(List<Change> changes) {
        Map<EntryName, Change> entries = new LinkedHashMap<>();
        Map<EntryName, Change> schemas = new HashMap<>();
        changes.forEach(change -> (change.item.getSchema() ? schemas : entries).put(change.name, change));
        Map<Change, AttachedSchema> newSchemas = new HashMap<>();
        schemas.forEach((name, change) ->
                newSchemas.put(change, new AttachedSchema(name, source.schema(PlanSource.name(change.item.getKey())))));
        for (Change entry : entries.values()) {
            linkNewContent(entry, entries);
            linkOldContent(entry, entries);
            Stream.of(entry.name.wholeGroup(), entry.name)
                    .map(schemas::get)
                    .filter(Objects::nonNull)
                    .forEach(schema -> linkSchema(entry, schema, Objects.requireNonNull(newSchemas.get(schema))));
        }
        linkCompanions(entries);
    }

    /**
     * Joins the changes that reach one reader through old or new references, such as a user name and its password. Each may work
     * without the other, but that state is in no source.
     */
    private void linkCompanions(Map<EntryName, Change> entries) {
        Set<EntryName> affected = new LinkedHashSet<>(entries.keySet());
        affected.addAll(references.users(entries.keySet()));
        // A node is the name of an affected entry, or a pattern.
        SetMultimap<EntryName, EntryName> neighbors = LinkedHashMultimap.create();
        BiConsumer<EntryName, EntryName> join = (one, other) -> {
            neighbors.put(one, other);
            neighbors.put(other, one);
        };
        Set<Reference> patterns = new HashSet<>();
        for (EntryName user : affected) {
            for (Reference reference : Iterables.concat(
                    references.references(user, name -> null), references.references(user, proposed::get))) {
                if (reference.isPattern() && reference.isImport() && patterns.add(reference)) {
                    affected.stream()
                            .filter(reference::matches)
                            .forEach(match -> join.accept(reference.target(), match));
                }
                if (affected.contains(reference.target()) || neighbors.containsKey(reference.target())) {
                    join.accept(user, reference.target());
                }
            }
        }
        for (Change first : entries.values()) {
            if (first.companions.isEmpty()) {
                for (EntryName name :
                        Traverser.<EntryName>forGraph(neighbors::get).breadthFirst(first.name)) {
                    Change other = entries.get(name);
                    if (other != null) {
                        first.companions.add(other);
                        other.companions.add(first);
                    }
                }
            }
        }
    }

    /** A target comes first if the new content cannot use its old version. */
    private void linkNewContent(Change user, Map<EntryName, Change> entries) {
        for (Change target : changed(references.uses(user.name, proposed::get), user, entries)) {
            Set<EntryName> old = withUses(target, name -> null, user);
            if (!references.resolves(user.name, name -> old.contains(name) ? null : proposed.get(name))
                    && references.resolves(user.name, proposed::get)) {
                user.referencePrerequisites.add(target);
            }
        }
    }

    /** A user comes first if its old content cannot use the target's new version. */
    private void linkOldContent(Change user, Map<EntryName, Change> entries) {
        if (user.item.getAction() == Action.ACTION_CREATE) {
            return;
        }
        for (Change target : changed(references.uses(user.name, name -> null), user, entries)) {
            Set<EntryName> made = withUses(target, proposed::get, user);
            if (!references.resolves(user.name, name -> made.contains(name) ? proposed.get(name) : null)
                    && references.resolves(user.name, name -> null)) {
                target.referencePrerequisites.add(user);
            }
        }
    }

    private static List<Change> changed(Set<EntryName> names, Change except, Map<EntryName, Change> entries) {
        return names.stream()
                .filter(name -> !name.equals(except.name))
                .sorted()
                .map(entries::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A target is tried together with the entries that it uses itself, since they have their own order. */
    private Set<EntryName> withUses(Change target, Function<EntryName, @Nullable ConfigEntry> state, Change except) {
        Set<EntryName> names = new HashSet<>(references.uses(target.name, state));
        names.add(target.name);
        names.remove(except.name);
        return names;
    }

    private void linkSchema(Change entry, Change schema, AttachedSchema after) {
        AttachedSchema before = view.schema(schema.name);
        ConfigEntry next = proposed.get(entry.name);
        if (before != null && next != null && !next.getDeleted() && !satisfies(next, before)) {
            entry.schemaPrerequisites.add(schema);
        }
        boolean oldViolates = schema.item.getAction() != Action.ACTION_DELETE
                && stored.findVersion(entry.name, entry.item.getExpected())
                        .filter(old -> !satisfies(old, after))
                        .isPresent();
        if (oldViolates) {
            schema.schemaPrerequisites.add(entry);
        }
    }

    /** A stored secret never counts as valid, because the order of the steps must not tell anything about its content. */
    private static boolean satisfies(ConfigEntry version, AttachedSchema schema) {
        JsonNode tree =
                version.getMasked() ? null : ContentParser.treeIfAny(ConfigTypes.of(version), version.getContent());
        return tree != null && schema.violations(tree).isEmpty();
    }
}
