package dev.store.server.service.configuration.reference;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.PermissionSet;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.service.configuration.reference.Resolution.Failure;
import dev.store.server.service.configuration.request.ConfigPermissions;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the references of a proposed state for one caller, against one keyspace view. Not thread-safe, and may block.
 *
 * <p>A proposed entry replaces the newest version. It has plain content, also if it is secret, and a deletion has {@code deleted} set.
 * Null means the entry as it is stored. Only messages are safe to show: the names that the methods return are not filtered.
 */
public final class ReferenceCheck {
    /** Stands in a message for the name of an entry. */
    public static final String UNREADABLE = "an entry that you may not read";

    private static final String UNRESOLVED = " cannot be resolved";
    private static final int MAX_WARNINGS = 20;
    private static final int MAX_REASON_CHARACTERS = 600;
    private static final Function<EntryName, @Nullable ConfigEntry> AS_STORED = name -> null;

    private final ReferenceGraph graph;
    private final StoredContents stored;
    private final PermissionSet permissions;
    private final Map<EntryName, Boolean> storedGroups = new HashMap<>();

    ReferenceCheck(ReferenceGraph graph, PermissionSet permissions) {
        this.graph = graph;
        this.stored = graph.stored();
        this.permissions = permissions;
    }

    /**
     * The proposed entries that would not resolve (unless the same reference was broken before), and the stored users, direct or
     * transitive, newest or canary, that resolve now and would not afterwards.
     */
    public List<BrokenReference> broken(Map<EntryName, ConfigEntry> proposed) {
        List<BrokenReference> broken = new ArrayList<>();
        Set<EntryName> groups = proposed.entrySet().stream()
                .filter(next -> !next.getValue().getDeleted())
                .map(next -> next.getKey().wholeGroup())
                .collect(Collectors.toSet());
        new TreeMap<>(proposed).forEach((name, next) -> {
            List<Failure> after = next.getDeleted() ? List.of() : failures(stored.proposed(name, next), proposed::get);
            if (!after.isEmpty()) {
                // Comparing would tell a caller who may only write what the stored version contains.
                Set<String> before = failures(mayRead(name) ? version(name, false) : null, AS_STORED).stream()
                        .map(Failure::reference)
                        .collect(Collectors.toSet());
                after.stream()
                        .filter(failure -> !before.contains(failure.reference()))
                        .map(failure -> describe(name, name.toString(), failure, groups))
                        .max(Comparator.comparing(BrokenReference::certain))
                        .ifPresent(broken::add);
            }
        });
        for (EntryName user : graph.users(proposed.keySet())) {
            if (!proposed.containsKey(user)) {
                brokenUser(user, false, proposed)
                        .or(() -> brokenUser(user, true, proposed))
                        .ifPresent(broken::add);
            }
        }
        return broken;
    }

    /** The messages of {@link #broken}, shortened for a response. */
    public List<String> warnings(Map<EntryName, ConfigEntry> proposed) {
        List<BrokenReference> broken = broken(proposed);
        List<BrokenReference> named = broken.stream()
                .filter(one -> proposed.containsKey(one.entry()) || mayRead(one.entry()))
                .toList();
        List<String> warnings = named.stream()
                .limit(MAX_WARNINGS)
                .map(BrokenReference::message)
                .collect(Collectors.toCollection(ArrayList::new));
        if (named.size() > MAX_WARNINGS) {
            warnings.add((named.size() - MAX_WARNINGS) + " more of the entries that you may read" + UNRESOLVED);
        }
        int hidden = broken.size() - named.size();
        if (hidden > 0) {
            warnings.add((hidden == 1 ? UNREADABLE : hidden + " entries that you may not read") + UNRESOLVED);
        }
        return warnings;
    }

    /** Why a draft would not resolve, even if the stored version has the same problem. */
    public Optional<String> problem(EntryName name, ConfigEntry draft) {
        return failures(stored.proposed(name, draft), Map.of(name, draft)::get).stream()
                .map(Failure::reason)
                .findFirst();
    }

    private Optional<BrokenReference> brokenUser(EntryName user, boolean canary, Map<EntryName, ConfigEntry> proposed) {
        Content content = version(user, canary);
        for (boolean canaries : List.of(false, true)) {
            if (canaries && !stored.sawCanary()) {
                break;
            }
            List<Failure> after = failures(content, proposed::get, canaries);
            if (!after.isEmpty() && failures(content, AS_STORED, canaries).isEmpty()) {
                String message = mayRead(user) ? message(subject(user, canary), after.get(0)) : UNREADABLE + UNRESOLVED;
                return Optional.of(new BrokenReference(user, message, true));
            }
        }
        return Optional.empty();
    }

    /** Why a stored entry that the caller may read does not resolve now, in its newest or its canary version. */
    public Optional<BrokenReference> problem(EntryName name) {
        return Stream.of(false, true)
                .filter(canary -> mayRead(name))
                .flatMap(canary -> failures(version(name, canary), AS_STORED, canary).stream()
                        .map(failure -> describe(name, subject(name, canary), failure, Set.of())))
                .max(Comparator.comparing(BrokenReference::certain));
    }

    /** Whether an entry resolves in a state; true if it does not exist there. */
    public boolean resolves(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        return failures(content(name, proposed), proposed, false).isEmpty();
    }

    /** The entries that an entry refers to in a state, transitively, including missing ones. */
    public Set<EntryName> uses(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        Set<EntryName> used = new TreeSet<>();
        Deque<EntryName> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            for (Reference reference : references(open.remove(), proposed)) {
                if (!reference.isPattern() && used.add(reference.target())) {
                    open.add(reference.target());
                }
            }
        }
        return used;
    }

    /** The references of one entry in a state. */
    public List<Reference> references(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        Content content = content(name, proposed);
        return content == null ? List.of() : content.references();
    }

    /** The stored entries that refer to an entry, transitively. */
    public Set<EntryName> users(EntryName name) {
        return graph.users(List.of(name));
    }

    /** Makes a command conditional on every stored entry that this check has read (or found missing) being unchanged. */
    public void guard(RecordCommand command) {
        stored.guard(command);
    }

    private @Nullable Content content(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        ConfigEntry next = proposed.apply(name);
        if (next == null) {
            return version(name, false);
        }
        return next.getDeleted() ? null : stored.proposed(name, next);
    }

    /** Returns null also if this member cannot decrypt the version. */
    private @Nullable Content version(EntryName name, boolean canary) {
        try {
            return canary ? stored.canary(name) : stored.newest(name);
        } catch (StoreException e) {
            if (e.code() != ErrorCode.NOT_READY) {
                throw e;
            }
            return null;
        }
    }

    /** The failures with the newest versions of the targets, and those with their canary versions. */
    private List<Failure> failures(@Nullable Content content, Function<EntryName, @Nullable ConfigEntry> proposed) {
        return Stream.concat(failures(content, proposed, false).stream(), failures(content, proposed, true).stream())
                .toList();
    }

    private List<Failure> failures(
            @Nullable Content content, Function<EntryName, @Nullable ConfigEntry> proposed, boolean canaries) {
        return content == null ? List.of() : Resolution.failures(content, stored, permissions, proposed, canaries);
    }

    private BrokenReference describe(EntryName name, String subject, Failure failure, Set<EntryName> proposedGroups) {
        EntryName group = failure.missingGroup();
        boolean meant =
                group == null || proposedGroups.contains(group) || storedGroups.computeIfAbsent(group, stored::isKnown);
        // The content of a rollback or a promotion does not come from the caller.
        return new BrokenReference(
                name, mayRead(name) ? message(subject, failure) : subject + UNRESOLVED, meant && failure.certain());
    }

    private static String subject(EntryName name, boolean canary) {
        return canary ? "the canary version of " + name : name.toString();
    }

    private static String message(String subject, Failure failure) {
        String reason = failure.reason();
        return subject + UNRESOLVED + ": "
                + (reason.length() > MAX_REASON_CHARACTERS
                        ? reason.substring(0, MAX_REASON_CHARACTERS) + "..."
                        : reason);
    }

    private boolean mayRead(EntryName name) {
        return permissions.allows(ConfigPermissions.readPermission(name));
    }
}
