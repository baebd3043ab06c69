package dev.store.server.configuration.content.reference;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.content.reference.Resolution.Failure;
import dev.store.server.configuration.content.secret.LostReaders;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.Reference;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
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

    static final String UNRESOLVED = " cannot be resolved";
    private static final int MAX_WARNINGS = 20;
    private static final int MAX_REASON_CHARACTERS = 600;

    private final ReferenceGraph graph;
    private final StoredContents stored;
    private final PermissionSet permissions;
    private final Map<EntryName, Boolean> storedGroups = new HashMap<>();

    private final boolean ownDrafts;
    private final AccessTable access;

    ReferenceCheck(ReferenceGraph graph, AccessTable access, PermissionSet permissions, boolean ownDrafts) {
        this.access = access;
        this.ownDrafts = ownDrafts;
        this.graph = graph;
        this.stored = graph.stored();
        this.permissions = permissions;
    }

    /** The same check for proposed content that the caller has supplied, so that its secrets need no hiding. */
    public ReferenceCheck ofOwnDrafts() {
        return new ReferenceCheck(graph, access, permissions, true);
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
                Content old = mayRead(name) ? version(name, false) : null;
                Set<String> before = failures(old, ReferenceCheck::asStored).stream()
                        .map(Failure::reference)
                        .collect(Collectors.toSet());
                // Even text that is meant for a shell makes an entry unreadable for the subscribers that resolve it.
                boolean worked = old != null && before.isEmpty();
                after.stream()
                        .filter(failure -> !before.contains(failure.reference()))
                        .map(failure ->
                                describe(name, name.toString(), failure, group -> worked || groups.contains(group)))
                        .max(Comparator.comparing(BrokenReference::certain))
                        .ifPresent(broken::add);
            }
        });
        Set<EntryName> users = graph.users(proposed.keySet());
        proposed.keySet().stream().findAny().ifPresent(any -> users.addAll(graph.withComputedImports(any.namespace())));
        for (EntryName user : users) {
            if (!proposed.containsKey(user)) {
                brokenUser(user, false, proposed)
                        .or(() -> brokenUser(user, true, proposed))
                        .ifPresent(broken::add);
            }
        }
        groups.stream().sorted().forEach(group -> hiddenByLabel(group, proposed).ifPresent(broken::add));
        broken.addAll(new SpringBreakage(this, stored, permissions, proposed).find(users, groups));
        return broken;
    }

    /** The Spring labels {@code main} and {@code master} serve the default group only while their own group has no entries. */
    private Optional<BrokenReference> hiddenByLabel(EntryName group, Map<EntryName, ConfigEntry> proposed) {
        if (!SpringNames.DEFAULT_LABELS.contains(group.group()) || stored.hasEntries(group)) {
            return Optional.empty();
        }
        return stored.firstEntry(
                        new EntryName(group.namespace(), SpringNames.DEFAULT_GROUP, ""),
                        name -> mayRead(name)
                                && !proposed.containsKey(new EntryName(group.namespace(), group.group(), name.name()))
                                && !proposed.getOrDefault(name, ConfigEntry.getDefaultInstance())
                                        .getDeleted())
                .map(name -> new BrokenReference(
                        name,
                        "Spring clients with the label " + group.group() + " no longer get " + name
                                + ", because that label then means the group " + group.group(),
                        true));
    }

    /**
     * Like {@link #broken}, but also follows the references that the caller may not see, and names no cause for these. Only an
     * approval may use it. Anywhere else, a writer alone could find out which entries and keys exist by guessing.
     */
    public List<BrokenReference> brokenForAnyReader(Map<EntryName, ConfigEntry> proposed) {
        Map<EntryName, BrokenReference> all = new TreeMap<>();
        for (BrokenReference unseen : new ReferenceCheck(graph, access, PermissionSet.ALL, true).broken(proposed)) {
            String subject = mayRead(unseen.entry()) ? unseen.entry().toString() : UNREADABLE;
            all.put(
                    unseen.entry(),
                    new BrokenReference(
                            unseen.entry(),
                            subject + UNRESOLVED + ", because of an entry that you may not read or reveal",
                            unseen.certain()));
        }
        broken(proposed).forEach(seen -> all.merge(seen.entry(), seen, (unseen, own) -> own.certain() ? own : unseen));
        return List.copyOf(all.values());
    }

    /** One warning for each proposed entry with a new reference that this caller's check must skip. */
    public List<String> unchecked(Map<EntryName, ConfigEntry> proposed) {
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(proposed).forEach((name, next) -> {
            Set<String> added = next.getDeleted() ? Set.of() : unreadableReferences(stored.proposed(name, next));
            // Comparing would tell the caller what the stored version contains.
            boolean comparable = !added.isEmpty() && mayRead(name) && !next.getSecret();
            Content before = comparable ? version(name, false) : null;
            if (before != null && !before.entry().getSecret()) {
                added.removeAll(unreadableReferences(before));
            }
            if (!added.isEmpty() && warnings.size() < MAX_WARNINGS) {
                warnings.add(name + " may not resolve: a new reference was not checked, because you may not read its"
                        + " target; ask for the action read on it, or write $${ if it is no reference");
            }
        });
        return warnings;
    }

    /** One warning for each existing entry that starts to use a secret which some of its readers may not reveal. */
    public List<String> lostReaders(Map<EntryName, ConfigEntry> proposed) {
        if (access.mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(proposed).forEach((name, next) -> {
            if (next.getDeleted() || next.getSecret() || !mayRead(name) || warnings.size() == MAX_WARNINGS) {
                return;
            }
            firstSecret(name, proposed::get)
                    .filter(secret -> usesNoSecret(name))
                    .ifPresent(secret -> {
                        if (!LostReaders.of(access, name, secret).principals().isEmpty()) {
                            warnings.add(
                                    name + " starts to use the secret " + secret
                                            + ", so its readers without the action reveal on that secret can no longer read the result");
                        }
                    });
        });
        return List.copyOf(warnings);
    }

    private boolean usesNoSecret(EntryName name) {
        Content old = version(name, false);
        return old != null
                && !old.entry().getSecret()
                && firstSecret(name, ReferenceCheck::asStored).isEmpty();
    }

    /** The nearest secret that an entry reaches through the entries that the caller may read. */
    private Optional<EntryName> firstSecret(EntryName name, Function<EntryName, @Nullable ConfigEntry> state) {
        Set<EntryName> seen = new HashSet<>(Set.of(name));
        Deque<EntryName> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            for (Reference reference : references(open.remove(), state)) {
                EntryName target = reference.target();
                Content content =
                        !reference.isPattern() && mayRead(target) && seen.add(target) ? content(target, state) : null;
                if (content != null && content.entry().getSecret()) {
                    return Optional.of(target);
                } else if (content != null) {
                    open.add(target);
                }
            }
        }
        return Optional.empty();
    }

    private Set<String> unreadableReferences(Content content) {
        Set<String> written = new HashSet<>();
        if (content.references().stream().allMatch(reference -> reference.isPattern() || mayRead(reference.target()))) {
            return written;
        }
        content.references().stream()
                .filter(reference -> reference.kind() == Reference.Kind.IMPORT && !mayRead(reference.target()))
                .forEach(reference -> written.add(reference.target().toString()));
        ReferenceScanner.placeholders(
                        content.name().namespace(), content.entry().getContent().toStringUtf8())
                .forEach((placeholder, target) -> {
                    if (!mayRead(target)) {
                        written.add(placeholder);
                    }
                });
        return written;
    }

    /** The messages of {@link #broken}, {@link #unchecked} and {@link #lostReaders}, shortened for a response. */
    public List<String> warnings(Map<EntryName, ConfigEntry> proposed) {
        return Stream.of(summary(proposed, broken(proposed)), unchecked(proposed), lostReaders(proposed))
                .flatMap(List::stream)
                .toList();
    }

    /** The messages of broken references, shortened for a response. */
    public List<String> summary(Map<EntryName, ConfigEntry> proposed, List<BrokenReference> broken) {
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
            if (!after.isEmpty()
                    && failures(content, ReferenceCheck::asStored, canaries).isEmpty()) {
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
                .flatMap(canary -> failures(version(name, canary), ReferenceCheck::asStored, canary).stream()
                        .map(failure -> describe(name, subject(name, canary), failure, group -> false)))
                .max(Comparator.comparing(BrokenReference::certain));
    }

    /** Whether an entry resolves in a state; true if it does not exist there. */
    public boolean resolves(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        return failures(content(name, proposed), proposed, false).isEmpty();
    }

    /** Whether an entry exists in a state, and Spring is known to refuse it. */
    boolean isRejectedBySpring(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        Content content = content(name, proposed);
        return content != null && Resolution.isRejectedBySpring(content, stored, permissions, proposed, ownDrafts);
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

    /** The references of one entry in a state, with the imports from those placeholders that the caller can resolve. */
    public List<Reference> references(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        Content content = content(name, proposed);
        if (content == null) {
            return List.of();
        }
        Set<Reference> all = new LinkedHashSet<>(content.references());
        try {
            all.addAll(Resolution.resolvedImports(content, stored, permissions, proposed, false, ownDrafts));
        } catch (StoreException e) {
            var _ = Resolution.unknown(e);
        }
        return List.copyOf(all);
    }

    /** The stored entries that refer to one of some entries, transitively. */
    public Set<EntryName> users(Set<EntryName> names) {
        return graph.users(names);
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
        return content == null
                ? List.of()
                : Resolution.failures(content, stored, permissions, proposed, canaries, ownDrafts);
    }

    private BrokenReference describe(
            EntryName name, String subject, Failure failure, Predicate<EntryName> meantGroups) {
        EntryName group = failure.missingGroup();
        boolean meant =
                group == null || meantGroups.test(group) || storedGroups.computeIfAbsent(group, stored::isKnown);
        // The content of a rollback or a promotion does not come from the caller.
        return new BrokenReference(
                name, mayRead(name) ? message(subject, failure) : subject + UNRESOLVED, meant && failure.certain());
    }

    /** The state without any proposed entry. */
    private static @Nullable ConfigEntry asStored(EntryName name) {
        return null;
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

    boolean mayRead(EntryName name) {
        return permissions.allows(ConfigPermissions.readPermission(name));
    }
}
