package dev.store.server.configuration.content.reference;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The references of the stored entries, in their newest and canary versions, for one read. It checks no permissions. Not thread-safe.
 *
 * <p>The index is never older than the read, but may be newer. An entry that has changed since is therefore read from the keyspace
 * view. The graph can then lack a reference that has been removed since the read, which no later write can break.
 */
public final class ReferenceGraph {
    private final StoredContents stored;
    private final Supplier<ReferenceIndex> source;
    private final ProposedState state;
    private @Nullable ReferenceIndex index;

    /** The imports of the entries that this read has resolved. */
    private final Map<EntryName, List<Reference>> resolved = new HashMap<>();

    /** @param source waits until the index includes the revision of the read */
    ReferenceGraph(StoredContents stored, Supplier<ReferenceIndex> source) {
        this.stored = stored;
        this.source = source;
        this.state = new ProposedState(stored, ProposedState.Viewer.ALL, _ -> null);
    }

    StoredContents stored() {
        return stored;
    }

    private ReferenceIndex index() {
        if (index == null) {
            index = source.get();
        }
        return index;
    }

    /** The entries of a group that may have references. An empty group means all groups. */
    public List<EntryName> sources(String namespace, String group) {
        return index().sources(namespace, group);
    }

    /** The entries of all namespaces that may have references. */
    public List<EntryName> sources() {
        return index().sources();
    }

    /** Whether a group has an entry with a newest version. */
    public boolean hasEntries(EntryName group) {
        return stored.hasEntries(group);
    }

    /**
     * The references of an entry, with the imports that its placeholders bring in. Fails with {@code NOT_READY} if this member
     * cannot decrypt what they depend on.
     */
    public List<Reference> references(EntryName name) {
        List<Reference> indexed = indexed(name);
        if (!indexed.contains(marker(name.namespace()))) {
            return indexed;
        }
        return Stream.concat(written(name).stream(), resolved.computeIfAbsent(name, this::resolveImports).stream())
                .distinct()
                .toList();
    }

    /** The references in the entry's own content. Unlike the others, they reveal nothing about the content of their targets. */
    public List<Reference> written(EntryName name) {
        return indexed(name).stream()
                .filter(reference -> reference.kind() != Reference.Kind.RESOLVED_IMPORTS)
                .toList();
    }

    /** False if an entry is known to have only placeholders, none of which can bring in an import. */
    boolean mayImport(EntryName name) {
        return ifDecrypted(() -> indexed(name))
                .map(all -> all.stream().anyMatch(reference -> reference.kind() != Reference.Kind.PLACEHOLDER))
                .orElse(true);
    }

    private static Reference marker(String namespace) {
        return new Reference(new EntryName(namespace, Reference.ANY, Reference.ANY), Reference.Kind.RESOLVED_IMPORTS);
    }

    private List<Reference> resolveImports(EntryName name) {
        Set<Reference> imports = new LinkedHashSet<>();
        versions(name).forEach(content -> {
            imports.addAll(state.resolvedImports(content));
            if (stored.sawCanary()) {
                imports.addAll(state.withCanaries().resolvedImports(content));
            }
        });
        return List.copyOf(imports);
    }

    private Stream<Content> versions(EntryName name) {
        return Stream.of(stored.newest(name), stored.canary(name)).filter(Objects::nonNull);
    }

    private List<Reference> indexed(EntryName name) {
        ReferenceIndex.Node node = index().node(name);
        if (node == null) {
            return List.of();
        }
        boolean current = node.revision() <= stored.revision();
        List<Reference> known = node.references();
        if (current && known != null) {
            return known;
        }
        List<Reference> found = versions(name)
                .flatMap(content -> Stream.concat(
                        content.references().stream(),
                        content.mayGainImports() ? Stream.of(marker(name.namespace())) : Stream.empty()))
                .distinct()
                .toList();
        if (current) {
            index().scanned(name, node.revision(), found);
        }
        return found;
    }

    /** Like {@link #references}, but without those that depend on an entry that this member cannot decrypt. */
    public List<Reference> knownReferences(EntryName name) {
        return ifDecrypted(() -> references(name))
                .or(() -> ifDecrypted(() -> written(name)))
                .orElse(List.of());
    }

    private Optional<List<Reference>> ifDecrypted(Supplier<List<Reference>> references) {
        try {
            return Optional.of(references.get());
        } catch (StoreException e) {
            if (e.code() != ErrorCode.NOT_READY || index == null) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The entries that refer directly to one of some entries, which are all in one namespace. */
    public Set<EntryName> directUsers(Set<EntryName> targets) {
        Set<EntryName> users = new TreeSet<>();
        if (targets.isEmpty()) {
            return users;
        }
        List<EntryName> keys = targets.stream()
                .flatMap(target -> Stream.of(
                        target, target.wholeGroup(), marker(target.namespace()).indexKey()))
                .distinct()
                .toList();
        List<EntryName> unscanned = index().candidates(keys.get(0).namespace(), keys, users);
        users.addAll(unscanned);
        users.removeIf(user -> knownReferences(user).stream().noneMatch(reference -> reaches(reference, targets)));
        return users;
    }

    private static boolean reaches(Reference reference, Set<EntryName> targets) {
        return reference.isPattern()
                ? reference.isImport() && targets.stream().anyMatch(reference::matches)
                : targets.contains(reference.target());
    }

    /** The entries with an import that can reach any entry of their namespace. */
    Set<EntryName> withComputedImports(String namespace) {
        Set<EntryName> found = new TreeSet<>();
        List<EntryName> unscanned =
                index().candidates(namespace, List.of(new EntryName(namespace, Reference.ANY, "")), found);
        found.addAll(unscanned);
        found.removeIf(user -> knownReferences(user).stream()
                .noneMatch(reference -> reference.kind() == Reference.Kind.COMPUTED_IMPORT));
        return found;
    }

    /** The entries that refer to one of some entries, transitively. */
    Set<EntryName> users(Collection<EntryName> targets) {
        Set<EntryName> users = new TreeSet<>();
        Set<EntryName> level = new HashSet<>(targets);
        while (!level.isEmpty()) {
            level = directUsers(level);
            level.removeAll(users);
            users.addAll(level);
        }
        return users;
    }

    /** The references that can be reached from some entries. Fails like {@link #references}. */
    public Set<Reference> closure(Collection<EntryName> roots) {
        Set<Reference> reached = new HashSet<>();
        Set<EntryName> seen = new HashSet<>(roots);
        Deque<EntryName> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            for (Reference reference : references(open.remove())) {
                if (reached.add(reference)) {
                    targets(reference).filter(seen::add).forEach(open::add);
                }
            }
        }
        return reached;
    }

    /** The targets of a reference that may have references themselves. */
    private Stream<EntryName> targets(Reference reference) {
        EntryName target = reference.target();
        return reference.isPattern()
                ? sources(target.namespace(), target.group()).stream().filter(reference::matches)
                : Stream.of(target);
    }
}
