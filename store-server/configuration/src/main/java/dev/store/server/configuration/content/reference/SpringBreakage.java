package dev.store.server.configuration.content.reference;

import com.google.common.collect.Sets;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.Reference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds what a proposed state breaks for Spring beyond the imports of exactly one entry: the entries that it loads by the name of an
 * application or a profile, or by a property. Store does not know these, so every entry that can be meant counts.
 */
final class SpringBreakage {
    private final ReferenceCheck check;
    private final StoredContents stored;
    private final PermissionSet permissions;
    private final Map<EntryName, ConfigEntry> proposed;
    private final Map<EntryName, Boolean> emptyGroups = new HashMap<>();
    private final Map<Reference, Optional<EntryName>> deletedTargets = new HashMap<>();

    SpringBreakage(
            ReferenceCheck check,
            StoredContents stored,
            PermissionSet permissions,
            Map<EntryName, ConfigEntry> proposed) {
        this.check = check;
        this.stored = stored;
        this.permissions = permissions;
        this.proposed = proposed;
    }

    /**
     * @param users the stored users of the proposed entries
     * @param filled the groups that have a proposed entry
     */
    List<BrokenReference> find(Set<EntryName> users, Set<EntryName> filled) {
        Set<EntryName> affected = new TreeSet<>(Sets.union(users, proposed.keySet()));
        Set<Reference> patterns = new HashSet<>();
        List<BrokenReference> broken = new ArrayList<>();
        for (EntryName user : affected) {
            List<Reference> references = check.references(user, proposed::get);
            references.stream()
                    .filter(reference -> reference.isImport() && reference.isPattern())
                    .forEach(patterns::add);
            references.stream()
                    .flatMap(reference -> Stream.concat(
                            emptyGroup(user, reference, filled).stream(), deletedTarget(user, reference).stream()))
                    .max(Comparator.comparing(BrokenReference::certain))
                    .ifPresent(broken::add);
        }
        for (EntryName name : affected) {
            boolean imported = patterns.stream().anyMatch(pattern -> pattern.matches(name));
            if (imported || SpringNames.isDefaultGroup(name.group())) {
                rejected(name, imported).ifPresent(broken::add);
            }
        }
        return broken;
    }

    /**
     * The Spring starter fails on the import of a group without entries. If the group was empty before, that is only a warning,
     * because the endpoint serves such an entry, and a later step may fill the group.
     */
    private Optional<BrokenReference> emptyGroup(EntryName user, Reference reference, Set<EntryName> filled) {
        EntryName group = reference.target().wholeGroup();
        if (reference.kind() != Reference.Kind.IMPORT
                || !reference.isPattern()
                || filled.contains(group)
                || !emptyGroups.computeIfAbsent(group, this::keepsNoEntry)) {
            return Optional.empty();
        }
        boolean hadEntries = stored.hasEntries(group);
        return hadEntries || proposed.containsKey(user)
                ? Optional.of(failedImport(
                        user,
                        "a group without entries (expected: an entry in it, or the prefix optional:)",
                        hadEntries))
                : Optional.empty();
    }

    private boolean keepsNoEntry(EntryName group) {
        return permissions.allows(ConfigPermissions.permission(AccessAction.ACCESS_ACTION_READ, group))
                && stored.firstEntry(group, name -> !proposed.containsKey(name)).isEmpty();
    }

    private Optional<BrokenReference> deletedTarget(EntryName user, Reference reference) {
        if (reference.kind() != Reference.Kind.POSSIBLE_IMPORT) {
            return Optional.empty();
        }
        return deletedTargets
                .computeIfAbsent(
                        reference,
                        _ -> proposed.entrySet().stream()
                                .filter(next -> next.getValue().getDeleted())
                                .map(Map.Entry::getKey)
                                .filter(name -> reference.matches(name) && check.mayRead(name))
                                .min(Comparator.naturalOrder()))
                .map(target -> failedImport(
                        user,
                        "a placeholder can name " + target + " (expected: an existing entry, or the prefix optional:)",
                        true));
    }

    private BrokenReference failedImport(EntryName user, String reason, boolean certain) {
        return new BrokenReference(
                user,
                check.mayRead(user)
                        ? user + ReferenceCheck.UNRESOLVED + ": " + SpringNames.IMPORT + ": " + reason
                        : ReferenceCheck.UNREADABLE + ReferenceCheck.UNRESOLVED,
                certain);
    }

    /** A new entry that nothing imports gets only a warning, because it may be a plain file that Spring never loads. */
    private Optional<BrokenReference> rejected(EntryName name, boolean imported) {
        boolean readable = check.mayRead(name);
        // Comparing would tell a caller who may only write what the stored version contains.
        boolean compared = readable || !proposed.containsKey(name);
        if (!check.isRejectedBySpring(name, proposed::get)
                || (compared && check.isRejectedBySpring(name, other -> null))) {
            return Optional.empty();
        }
        return Optional.of(new BrokenReference(
                name,
                (readable || proposed.containsKey(name) ? name.toString() : ReferenceCheck.UNREADABLE)
                        + " cannot be loaded by Spring (expected: content that Spring can read, without "
                        + SpringNames.PROFILES + ")",
                imported || stored.isLive(name)));
    }
}
