package dev.store.server.configuration.content.reference;

import static dev.store.server.configuration.content.reference.ReferenceCheck.UNREADABLE;
import static dev.store.server.configuration.content.reference.ReferenceCheck.UNRESOLVED;

import com.google.common.collect.Sets;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.AccessTable;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.content.reference.ProposedState.Failure;
import dev.store.server.configuration.content.reference.ProposedState.Viewer;
import dev.store.server.configuration.content.secret.LostReaders;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a proposed change does to references, as far as one caller may know. It compares the state before the change with the state
 * after it. Not thread-safe, and its methods may block.
 */
public final class ChangeReport {
    private static final int MAX_WARNINGS = 20;

    private final ReferenceGraph graph;
    private final StoredContents stored;
    private final AccessTable access;
    private final Viewer viewer;
    private final NavigableMap<EntryName, ConfigEntry> proposed;

    /** The groups that get a new version of an entry. */
    private final Set<EntryName> filledGroups;

    private final ProposedState before;
    private final ProposedState after;

    /** The same state as {@link #after}, for the proposed versions. A write is guarded by the entries that it finds. */
    private final ProposedState guarded;

    private final Map<EntryName, Boolean> emptyGroups = new HashMap<>();
    private final Map<Reference, Optional<EntryName>> deletedTargets = new HashMap<>();
    private @Nullable List<BrokenReference> broken;

    ChangeReport(ReferenceGraph graph, AccessTable access, Viewer viewer, Map<EntryName, ConfigEntry> proposed) {
        this.graph = graph;
        this.stored = graph.stored();
        this.access = access;
        this.viewer = viewer;
        this.proposed = new TreeMap<>(proposed);
        this.filledGroups = versions().map(EntryName::wholeGroup).collect(Collectors.toSet());
        this.before = new ProposedState(stored, viewer, _ -> null);
        this.after = new ProposedState(stored, viewer, proposed::get);
        this.guarded = new ProposedState(stored, viewer, proposed::get, stored::dependOn);
    }

    /** The proposed entries that are not deletions. */
    private Stream<EntryName> versions() {
        return proposed.entrySet().stream()
                .filter(next -> !next.getValue().getDeleted())
                .map(Map.Entry::getKey);
    }

    /** The messages of {@link #broken}, {@link #unchecked} and {@link #lostReaders}, shortened for a response. */
    public List<String> warnings() {
        return Stream.of(summary(broken()), unchecked(), lostReaders())
                .flatMap(List::stream)
                .toList();
    }

    /** The messages of broken references, shortened for a response. */
    public List<String> summary(List<BrokenReference> all) {
        List<BrokenReference> named = all.stream()
                .filter(one -> proposed.containsKey(one.entry()) || mayRead(one.entry()))
                .toList();
        List<String> warnings = named.stream()
                .limit(MAX_WARNINGS)
                .map(BrokenReference::message)
                .collect(Collectors.toCollection(ArrayList::new));
        if (named.size() > MAX_WARNINGS) {
            warnings.add((named.size() - MAX_WARNINGS) + " more of the entries that you may read" + UNRESOLVED);
        }
        int hidden = all.size() - named.size();
        if (hidden > 0) {
            warnings.add((hidden == 1 ? UNREADABLE : hidden + " entries that you may not read") + UNRESOLVED);
        }
        return warnings;
    }

    /**
     * Like {@link #broken}, but also follows the references that the caller may not see, and names no cause for these. Only an
     * approval may use it. Anywhere else, a writer alone could find out which entries and keys exist by guessing.
     */
    public List<BrokenReference> brokenForAnyReader() {
        Map<EntryName, BrokenReference> all = new TreeMap<>();
        for (BrokenReference unseen : new ChangeReport(graph, access, Viewer.ALL, proposed).broken()) {
            String subject = mayRead(unseen.entry()) ? unseen.entry().toString() : UNREADABLE;
            all.put(
                    unseen.entry(),
                    new BrokenReference(
                            unseen.entry(),
                            subject + UNRESOLVED + ", because of an entry that you may not read or reveal",
                            unseen.certain()));
        }
        broken().forEach(seen -> all.merge(seen.entry(), seen, (unseen, own) -> own.certain() ? own : unseen));
        return List.copyOf(all.values());
    }

    /**
     * The proposed entries that would not resolve (unless the same reference was broken before), and the stored users, direct or
     * transitive, newest or canary, that resolve now and would not afterwards.
     */
    public List<BrokenReference> broken() {
        if (broken == null) {
            broken = proposed.isEmpty() ? List.of() : findBroken();
        }
        return broken;
    }

    private List<BrokenReference> findBroken() {
        List<BrokenReference> found = new ArrayList<>();
        versions().forEach(name -> brokenVersion(name).ifPresent(found::add));
        Set<EntryName> users = graph.users(proposed.keySet());
        users.addAll(graph.withComputedImports(proposed.firstKey().namespace()));
        users.removeIf(proposed::containsKey);
        // Most users have only placeholders. The index knows which, so their content is not scanned again.
        Set<EntryName> importers = Sets.newHashSet(Sets.filter(users, graph::mayImport));
        // Spring loads these entries as before.
        Set<EntryName> unchanged = new HashSet<>();
        for (EntryName user : users) {
            boolean imports = importers.contains(user);
            Content newest = before.content(user);
            if (!imports && newest != null && after.hasSameValues(newest, before)) {
                unchanged.add(user);
            }
            brokenUser(newest, false, imports, unchanged.contains(user))
                    .or(() -> brokenUser(before.storedCanary(user), true, imports, false))
                    .ifPresent(found::add);
        }
        filledGroups.stream().sorted().forEach(group -> hiddenByLabel(group).ifPresent(found::add));
        Set<Reference> patterns = new HashSet<>();
        Stream.concat(versions(), importers.stream())
                .sorted()
                .forEach(user -> brokenPattern(user, patterns).ifPresent(found::add));
        Stream.concat(versions(), Sets.difference(users, unchanged).stream())
                .sorted()
                .forEach(name -> rejectedBySpring(name, patterns).ifPresent(found::add));
        return List.copyOf(found);
    }

    private Optional<BrokenReference> brokenVersion(EntryName name) {
        List<Failure> failures = guarded.failuresOfAnyInstance(guarded.content(name));
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        // Comparing would tell a caller who may only write what the stored version contains.
        Content old = mayRead(name) ? before.content(name) : null;
        Set<String> known = before.failuresOfAnyInstance(old).stream()
                .map(Failure::reference)
                .collect(Collectors.toSet());
        // Even text that is meant for a shell makes an entry unreadable for the subscribers that resolve it.
        boolean worked = old != null && known.isEmpty();
        return failures.stream()
                .filter(failure -> !known.contains(failure.reference()))
                .map(failure -> new BrokenReference(
                        name,
                        // The content of a rollback or a promotion does not come from the caller.
                        mayRead(name) ? failure.message(name, false) : name + UNRESOLVED,
                        failure.isCertain(group -> worked || filledGroups.contains(group) || stored.isKnown(group))))
                .max(BrokenReference.BY_CERTAINTY);
    }

    /**
     * @param canary whether the content is the user's canary version
     * @param unchanged whether the newest versions of the targets are known to give the content the same values as before
     */
    private Optional<BrokenReference> brokenUser(
            @Nullable Content content, boolean canary, boolean imports, boolean unchanged) {
        if (content == null) {
            return Optional.empty();
        }
        Function<ProposedState, List<Failure>> check =
                state -> imports ? state.failures(content) : state.placeholderFailures(content);
        Optional<Failure> failure = unchanged ? Optional.empty() : newFailure(check, before, after);
        return failure.or(() -> stored.sawCanary()
                        ? newFailure(check, before.withCanaries(), after.withCanaries())
                        : Optional.empty())
                .map(first -> new BrokenReference(
                        content.name(),
                        mayRead(content.name()) ? first.message(content.name(), canary) : UNREADABLE + UNRESOLVED,
                        true));
    }

    private static Optional<Failure> newFailure(
            Function<ProposedState, List<Failure>> check, ProposedState before, ProposedState after) {
        return check.apply(after).stream()
                .findFirst()
                .filter(_ -> check.apply(before).isEmpty());
    }

    /** The Spring labels {@code main} and {@code master} serve the default group only while their own group has no entries. */
    private Optional<BrokenReference> hiddenByLabel(EntryName group) {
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
     * Checks the imports that Spring completes with the name of an application or a profile, or with a property. Store does not know
     * these, so every entry that can be meant counts.
     *
     * @param patterns collects the imports that can mean several entries
     */
    private Optional<BrokenReference> brokenPattern(EntryName user, Set<Reference> patterns) {
        List<Reference> references = after.references(after.content(user));
        references.stream()
                .filter(reference -> reference.isImport() && reference.isPattern())
                .forEach(patterns::add);
        return references.stream()
                .flatMap(reference ->
                        Stream.concat(emptyGroup(user, reference).stream(), deletedTarget(user, reference).stream()))
                .max(BrokenReference.BY_CERTAINTY);
    }

    /**
     * The Spring starter fails on the import of a group without entries. If the group was empty before, that is only a warning,
     * because the endpoint serves such an entry, and a later step may fill the group.
     */
    private Optional<BrokenReference> emptyGroup(EntryName user, Reference reference) {
        EntryName group = reference.target().wholeGroup();
        if (reference.kind() != Reference.Kind.IMPORT
                || !reference.isPattern()
                || filledGroups.contains(group)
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
        return viewer.permissions().allows(ConfigPermissions.permission(AccessAction.ACCESS_ACTION_READ, group))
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
                                .filter(name -> reference.matches(name) && mayRead(name))
                                .findFirst())
                .map(target -> failedImport(
                        user,
                        "a placeholder can name " + target + " (expected: an existing entry, or the prefix optional:)",
                        true));
    }

    private BrokenReference failedImport(EntryName user, String reason, boolean certain) {
        return new BrokenReference(
                user,
                mayRead(user) ? user + UNRESOLVED + ": " + SpringNames.IMPORT + ": " + reason : UNREADABLE + UNRESOLVED,
                certain);
    }

    /** A new entry that nothing imports gets only a warning, because it may be a plain file that Spring never loads. */
    private Optional<BrokenReference> rejectedBySpring(EntryName name, Set<Reference> patterns) {
        boolean imported = patterns.stream().anyMatch(pattern -> pattern.matches(name));
        if (!(imported || SpringNames.isDefaultGroup(name.group())) || !after.isRejectedBySpring(after.content(name))) {
            return Optional.empty();
        }
        boolean own = proposed.containsKey(name);
        // Comparing would tell a caller who may only write what the stored version contains.
        if ((mayRead(name) || !own) && before.isRejectedBySpring(before.content(name))) {
            return Optional.empty();
        }
        return Optional.of(new BrokenReference(
                name,
                (mayRead(name) || own ? name.toString() : UNREADABLE)
                        + " cannot be loaded by Spring (expected: content that Spring can read, without "
                        + SpringNames.PROFILES + ")",
                imported || stored.isLive(name)));
    }

    /** One warning for each proposed entry with a new reference that this caller's check must skip. */
    public List<String> unchecked() {
        return versions()
                .filter(this::addsUnreadableReference)
                .limit(MAX_WARNINGS)
                .map(name -> name + " may not resolve: a new reference was not checked, because you may not read its"
                        + " target; ask for the action read on it, or write $${ if it is no reference")
                .toList();
    }

    private boolean addsUnreadableReference(EntryName name) {
        Content next = Objects.requireNonNull(after.content(name));
        Set<String> added = unreadableReferences(next);
        // Comparing would tell the caller what the stored version contains.
        Content old = !added.isEmpty() && mayRead(name) && !next.entry().getSecret() ? before.content(name) : null;
        if (old != null && !old.entry().getSecret()) {
            added.removeAll(unreadableReferences(old));
        }
        return !added.isEmpty();
    }

    private Set<String> unreadableReferences(Content content) {
        Set<String> written = new HashSet<>();
        if (content.references().stream().allMatch(reference -> reference.isPattern() || mayRead(reference.target()))) {
            return written;
        }
        content.references().stream()
                .filter(reference -> reference.kind() == Reference.Kind.IMPORT && !mayRead(reference.target()))
                .forEach(reference -> written.add(reference.target().toString()));
        ReferenceScanner.placeholders(content.name().namespace(), content.text())
                .forEach((placeholder, target) -> {
                    if (!mayRead(target)) {
                        written.add(placeholder);
                    }
                });
        return written;
    }

    /** One warning for each existing entry that starts to use a secret which some of its readers may not reveal. */
    public List<String> lostReaders() {
        if (access.mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            return List.of();
        }
        return versions()
                .filter(name -> mayRead(name) && !isSecret(after.content(name)))
                .flatMap(name -> firstSecret(name, guarded)
                        .filter(secret -> usesNoSecret(name)
                                && !LostReaders.of(access, name, secret)
                                        .principals()
                                        .isEmpty())
                        .map(
                                secret -> name + " starts to use the secret " + secret
                                        + ", so its readers without the action reveal on that secret can no longer read the result")
                        .stream())
                .limit(MAX_WARNINGS)
                .toList();
    }

    private boolean usesNoSecret(EntryName name) {
        Content old = before.content(name);
        return old != null && !isSecret(old) && firstSecret(name, before).isEmpty();
    }

    /** The nearest secret that an entry reaches through the entries that the caller may read. */
    private Optional<EntryName> firstSecret(EntryName name, ProposedState state) {
        Set<EntryName> seen = new HashSet<>(Set.of(name));
        Deque<EntryName> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            for (Reference reference : state.references(state.content(open.remove()))) {
                EntryName target = reference.target();
                Use use = !reference.isPattern() && seen.add(target) ? state.lookUp(target) : null;
                if (use != null) {
                    if (use.secret()) {
                        return Optional.of(target);
                    }
                    open.add(target);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isSecret(@Nullable Content content) {
        return content != null && content.entry().getSecret();
    }

    private boolean mayRead(EntryName name) {
        return viewer.mayRead(name);
    }
}
