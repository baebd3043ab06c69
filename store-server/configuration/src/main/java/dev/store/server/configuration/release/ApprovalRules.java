package dev.store.server.configuration.release;

import dev.store.api.v1.ReviewRule;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.reference.ReferenceGraph;
import dev.store.server.configuration.content.reference.References;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes need approval in one namespace, for one read on one thread. It may block.
 *
 * <p>A rule covers its group, the groups that a Spring label can serve in its place, and the targets of their imports and
 * placeholders. These count transitively, also while the target is missing.
 * Only a manager of the whole namespace sets such rules, or a team could block the writes of another by referring to its entries.
 */
public final class ApprovalRules {
    /** One condition on a group replaces this many on its entries, which keeps a command small. */
    private static final int CONDITIONS_PER_GROUP = 32;

    /** What the rules of some groups cover beyond their own names. */
    private record Extent(Set<EntryName> entries, List<Reference> patterns) {}

    private final String namespace;
    private final long revision;
    private final ReferenceGraph graph;
    private final List<ReviewRule> rules;
    private final Set<String> groups = new TreeSet<>();
    private @Nullable Extent extent;

    /** The rules that follow references. */
    private @Nullable ApprovalRules following;

    private ApprovalRules(String namespace, long revision, List<ReviewRule> rules, ReferenceGraph graph) {
        this.namespace = namespace;
        this.revision = revision;
        this.graph = graph;
        this.rules = rules;
        rules.forEach(rule -> groups.addAll(groupsOf(rule)));
    }

    static ApprovalRules read(References references, KeyspaceView view, String namespace) {
        return new ApprovalRules(
                namespace, view.revision(), new StoredRules(view, namespace).all(), references.graph(view));
    }

    /** The rules after one has been added or replaced. */
    public ApprovalRules with(ReviewRule rule) {
        List<ReviewRule> next = new ArrayList<>(rules);
        next.removeIf(other -> other.getGroup().equals(rule.getGroup()));
        next.add(rule);
        return new ApprovalRules(namespace, revision, next, graph);
    }

    /** The rules after all have been replaced. */
    public ApprovalRules replacedBy(List<ReviewRule> next) {
        return new ApprovalRules(namespace, revision, next, graph);
    }

    /** The groups that a rule covers as a whole. */
    private Set<String> groupsOf(ReviewRule rule) {
        String group = rule.getGroup();
        Set<String> covered = new HashSet<>(Set.of(group));
        if (group.equals(SpringNames.DEFAULT_GROUP)) {
            covered.addAll(SpringNames.DEFAULT_LABELS);
        } else if (SpringNames.DEFAULT_LABELS.contains(group)
                && !graph.hasEntries(new EntryName(namespace, group, ""))) {
            covered.add(SpringNames.DEFAULT_GROUP);
        }
        return covered;
    }

    /**
     * Whether a write to an entry needs approval. An empty name stands for the schema and the retention of a group. Fails with
     * {@code NOT_READY} if the answer depends on a secret that this member cannot decrypt.
     */
    public boolean covers(EntryName name) {
        if (groups.contains("") || groups.contains(name.group())) {
            return true;
        }
        Extent reached = extent();
        return !name.name().isEmpty()
                && (reached.entries.contains(name)
                        || reached.patterns.stream().anyMatch(pattern -> pattern.matches(name)));
    }

    /** Whether a rule would cover the target of a reference, once an entry has it. */
    public boolean follows(EntryName name) {
        if (following == null) {
            following = new ApprovalRules(
                    namespace,
                    revision,
                    rules.stream().filter(ReviewRule::getWithReferences).toList(),
                    graph);
        }
        return following.covers(name);
    }

    private Extent extent() {
        if (extent == null) {
            Set<Reference> reached = closure();
            extent = new Extent(
                    reached.stream()
                            .filter(reference -> !reference.isPattern())
                            .map(Reference::target)
                            .collect(Collectors.toSet()),
                    reached.stream().filter(Reference::isPattern).toList());
        }
        return extent;
    }

    private Set<Reference> closure() {
        List<EntryName> roots = new ArrayList<>();
        rules.stream()
                .filter(ReviewRule::getWithReferences)
                .flatMap(rule -> groupsOf(rule).stream())
                .distinct()
                .forEach(group -> roots.addAll(graph.sources(namespace, group)));
        return graph.closure(roots);
    }

    /**
     * Makes a command conditional on no answer of {@link #covers} having turned from false to true. That takes a new rule, or a write
     * to a covered entry, which may have added a reference.
     */
    void guard(RecordCommand command) {
        command.whenNonePutAfter(StoredRules.PREFIX, revision);
        if (extent == null) {
            return;
        }
        Set<String> whole = new TreeSet<>(groups);
        extent.patterns.forEach(pattern -> whole.add(pattern.target().group()));
        extent.entries.stream()
                .filter(name -> !whole.contains(name.group()))
                .collect(Collectors.groupingBy(EntryName::group))
                .forEach((group, names) -> {
                    if (names.size() > CONDITIONS_PER_GROUP) {
                        whole.add(group);
                    } else {
                        names.forEach(name -> command.whenNotPutAfter(name.key(RecordKind.CONFIG), revision));
                    }
                });
        for (String group : whole) {
            EntryName name = new EntryName(namespace, group, "");
            command.whenNonePutAfter(name.groupPrefix(RecordKind.CONFIG), revision);
            if (SpringNames.DEFAULT_LABELS.contains(group)) {
                // A label falls back to the default group once its last entry has been deleted, and perhaps archived.
                command.whenNonePutAfter(name.groupPrefix(RecordKind.CONFIG_DELETED), revision);
            }
        }
    }
}
