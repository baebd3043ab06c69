package dev.store.server.configuration.release.plan;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSchema;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the entries and schemas that a source is compared with, with the caller's permissions. */
record PresentState(ConfigContext context, Caller caller, PlanSource source, ConfigKeyspaceReader stored) {
    private static final String METHOD = ConfigGrpc.getPlanMethod().getFullMethodName();

    /**
     * @param entriesOnly whether the permission on the source's entries is enough, instead of that on their groups
     * @param mustReveal whether a named secret that the caller may not reveal is an error; otherwise it counts as changed
     */
    PlanComparison compare(boolean entriesOnly, boolean mustReveal) {
        Set<String> groups = source.groupsToRead();
        List<EntryName> starts = (groups.isEmpty() ? Stream.of("") : groups.stream())
                .map(group -> new EntryName(caller.namespace(), group, ""))
                .toList();
        Set<EntryName> withSchemas = new HashSet<>();
        if (entriesOnly) {
            source.draftKeys().forEach(key -> requireRead(EntryName.of(caller.namespace(), key)));
        } else {
            starts.stream().filter(this::requireGroupOrEntries).forEach(withSchemas::add);
        }
        Map<String, ConfigEntry> entries = new HashMap<>();
        Map<String, ConfigSchema> schemas = new HashMap<>();
        context.view()
                .withStableState(revision -> starts.forEach(start -> {
                    within(context.view().entriesAfter(start, true), start)
                            .map(EntryState::newest)
                            .filter(newest -> newest != null && !newest.deleted())
                            .forEach(newest ->
                                    entries.put(PlanSource.name(newest.entry().getKey()), newest.entry()));
                    within(context.view().schemasFrom(start), start)
                            .filter(schema -> withSchemas.contains(start))
                            .map(AttachedSchema::toProto)
                            .forEach(schema -> schemas.put(PlanSource.name(schema), schema));
                }));
        entries.keySet().removeIf(name -> !source.covers(name) || isUnnamedCopy(name));
        schemas.keySet().removeIf(name -> !source.covers(name) || isUnnamedCopy(name));
        entries.replaceAll(
                (name, entry) -> entry.getMasked() && source.mayChangeSecret(name) && source.draft(name) != null
                        ? revealed(entry, mustReveal)
                        : entry);
        return new PlanComparison(
                source,
                entries,
                schemas,
                key -> stored.find(EntryName.of(caller.namespace(), key))
                        .filter(ConfigRecord::getSecret)
                        .isPresent());
    }

    /** Pruning a whole namespace leaves out the groups that another region owns. */
    private boolean isUnnamedCopy(String name) {
        String group = PlanSource.group(name);
        return context.copies().isCopy(new EntryName(caller.namespace(), group, "")) && !source.mentions(group);
    }

    /** Returns whether the caller may read the whole group, and so its schemas. Otherwise it must select entries that it may read. */
    private boolean requireGroupOrEntries(EntryName group) {
        boolean whole = context.authorizer()
                .permissions(caller)
                .allows(ConfigPermissions.permission(AccessAction.ACCESS_ACTION_READ, group));
        List<String> selected = whole ? List.of() : source.onlySelectedEntries(group.group());
        if (selected.isEmpty()) {
            requireRead(group);
        }
        selected.forEach(name ->
                requireRead(new EntryName(group.namespace(), group.group(), name.substring(name.indexOf('/') + 1))));
        return selected.isEmpty();
    }

    private void requireRead(EntryName name) {
        context.authorizer()
                .require(caller, METHOD, ConfigPermissions.permission(AccessAction.ACCESS_ACTION_READ, name));
    }

    private static <T> Stream<T> within(NavigableMap<EntryName, T> from, EntryName start) {
        return from.entrySet().stream()
                .takeWhile(next -> next.getKey().namespace().equals(start.namespace())
                        && (start.group().isEmpty() || next.getKey().group().equals(start.group())))
                .map(Map.Entry::getValue);
    }

    /** A caller that may not reveal a secret must not be able to test guesses, so its secret stays without a checksum. */
    private ConfigEntry revealed(ConfigEntry masked, boolean mustReveal) {
        EntryName name = EntryName.of(caller.namespace(), masked.getKey());
        boolean known = stored.findVersion(name, masked.getVersion()).isPresent();
        return known && (mustReveal || context.secrets().mayReveal(caller, name))
                ? context.secrets().reveal(caller, METHOD, stored, name, masked)
                : masked;
    }
}
