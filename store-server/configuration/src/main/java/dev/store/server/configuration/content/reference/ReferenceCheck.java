package dev.store.server.configuration.content.reference;

import dev.store.api.v1.ConfigEntry;
import dev.store.raft.access.AccessTable;
import dev.store.server.configuration.content.reference.ProposedState.Failure;
import dev.store.server.configuration.content.reference.ProposedState.Viewer;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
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

    private final ReferenceGraph graph;
    private final StoredContents stored;
    private final AccessTable access;
    private final Viewer viewer;
    private final ProposedState asStored;

    ReferenceCheck(ReferenceGraph graph, AccessTable access, Viewer viewer) {
        this.graph = graph;
        this.stored = graph.stored();
        this.access = access;
        this.viewer = viewer;
        this.asStored = state(_ -> null);
    }

    /** The same check for proposed content that the caller has supplied, so that its secrets need no hiding. */
    public ReferenceCheck ofOwnDrafts() {
        return new ReferenceCheck(graph, access, new Viewer(viewer.permissions(), true));
    }

    /** What some new versions and deletions, all in one namespace, do to references. */
    public ChangeReport report(Map<EntryName, ConfigEntry> proposed) {
        return new ChangeReport(graph, access, viewer, proposed);
    }

    /** Why a draft would not resolve, even if the stored version has the same problem. */
    public Optional<String> problem(EntryName name, ConfigEntry draft) {
        return state(Map.of(name, draft)::get).failuresOfAnyInstance(stored.proposed(name, draft)).stream()
                .map(Failure::reason)
                .findFirst();
    }

    /** Why a stored entry that the caller may read does not resolve now, in its newest or its canary version. */
    public Optional<BrokenReference> problem(EntryName name) {
        if (!viewer.mayRead(name)) {
            return Optional.empty();
        }
        return Stream.concat(
                        describe(name, false, asStored.failures(asStored.content(name))),
                        describe(name, true, asStored.withCanaries().failures(asStored.storedCanary(name))))
                .max(BrokenReference.BY_CERTAINTY);
    }

    private Stream<BrokenReference> describe(EntryName name, boolean canary, List<Failure> failures) {
        return failures.stream()
                .map(failure ->
                        new BrokenReference(name, failure.message(name, canary), failure.isCertain(stored::isKnown)));
    }

    /** Whether an entry resolves in a state; true if it does not exist there. */
    public boolean resolves(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        ProposedState state = state(proposed);
        return state.failures(state.content(name)).isEmpty();
    }

    /** The entries that an entry refers to in a state, transitively, including missing ones. */
    public Set<EntryName> uses(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        ProposedState state = state(proposed);
        Set<EntryName> used = new TreeSet<>();
        Deque<EntryName> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            for (Reference reference : state.references(state.content(open.remove()))) {
                if (!reference.isPattern() && used.add(reference.target())) {
                    open.add(reference.target());
                }
            }
        }
        return used;
    }

    /** The references of one entry in a state, with the imports from those placeholders that the caller can resolve. */
    public List<Reference> references(EntryName name, Function<EntryName, @Nullable ConfigEntry> proposed) {
        ProposedState state = state(proposed);
        return state.references(state.content(name));
    }

    /** The stored entries that refer to one of some entries, transitively. */
    public Set<EntryName> users(Set<EntryName> names) {
        return graph.users(names);
    }

    /**
     * Makes a command conditional on the entries that the proposed versions of this check's reports use, directly or through others.
     * Each must be unchanged, or still missing. The users of the proposed entries may change.
     */
    public void guard(RecordCommand command) {
        stored.guard(command);
    }

    private ProposedState state(Function<EntryName, @Nullable ConfigEntry> proposed) {
        return new ProposedState(stored, viewer, proposed);
    }
}
