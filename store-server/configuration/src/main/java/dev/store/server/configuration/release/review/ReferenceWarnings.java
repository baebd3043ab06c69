package dev.store.server.configuration.release.review;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReviewRule;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.reference.ReferenceGraph;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ApprovalRules;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.Edit;
import dev.store.server.configuration.release.ReferenceAudit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The warnings about references that a change request or a new rule gets. They hold for one caller and one read. */
final class ReferenceWarnings {
    private static final int MAX_LISTED = 16;

    /** An entry that a reviewed one reaches. The references of a secret are a part of its content. */
    private record Use(EntryName root, EntryName entry, boolean behindSecret) {}

    private final ConfigContext context;
    private final Caller caller;
    private final KeyspaceView view;

    ReferenceWarnings(ConfigContext context, Caller caller, KeyspaceView view) {
        this.context = context;
        this.caller = caller;
        this.view = view;
    }

    /**
     * The entries that a write would break now, and its references to entries that one writer can change alone.
     *
     * @param submitted the revision of the request
     */
    List<String> about(RequestedWrite write, long submitted) {
        Map<EntryName, ConfigEntry> proposed = proposed(write);
        ReferenceCheck check = context.references().check(caller, view);
        ApprovalRules rules = context.approvalRules(view, caller.namespace());
        Set<String> unreviewed = new LinkedHashSet<>();
        proposed.forEach((name, next) -> {
            if (rules.covers(name)) {
                check.references(name, proposed::get).stream()
                        .filter(reference -> !rules.covers(reference.target()))
                        .limit(MAX_LISTED)
                        .forEach(reference -> unreviewed.add(unreviewed(rules, name, next.getSecret(), reference)));
            }
        });
        return Stream.of(
                        check.report(proposed).warnings().stream(),
                        unreviewed.stream().limit(MAX_LISTED),
                        unseenChanges(write, submitted).stream())
                .flatMap(Function.identity())
                .toList();
    }

    /**
     * The entries that a write brings under a rule, and that do not simply have the newest version of the time of the submission.
     * An approval releases their unreviewed content to the reviewed group.
     */
    List<String> unseenChanges(RequestedWrite write, long submitted) {
        Map<EntryName, ConfigEntry> proposed = proposed(write);
        ReferenceCheck check = context.references().check(caller, view);
        ApprovalRules rules = context.approvalRules(view, caller.namespace());
        Set<String> warnings = new LinkedHashSet<>();
        Set<Reference> seen = new HashSet<>();
        Deque<Use> open = new ArrayDeque<>();
        proposed.forEach((name, next) -> {
            if (rules.covers(name)) {
                open.add(new Use(name, name, next.getSecret()));
            }
        });
        while (!open.isEmpty() && warnings.size() < MAX_LISTED) {
            Use use = open.remove();
            List<StoredHead> targets = check.references(use.entry, proposed::get).stream()
                    .filter(reference -> rules.follows(use.root) && seen.add(reference))
                    .flatMap(reference -> targets(reference).stream())
                    .filter(target -> !rules.covers(target.name()))
                    .toList();
            for (StoredHead target : targets) {
                String shown = use.behindSecret ? "an entry" : target.name().toString();
                unseenChange(target, submitted)
                        .ifPresent(change -> warnings.add(
                                use.root + " starts to use " + shown + ", which " + change + " without approval"));
                open.add(new Use(
                        use.root,
                        target.name(),
                        use.behindSecret || target.record().getSecret()));
            }
        }
        return warnings.stream().limit(MAX_LISTED).toList();
    }

    /** The live targets that the caller may read. */
    private List<StoredHead> targets(Reference reference) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        EntryName target = reference.target();
        List<StoredHead> heads = new ArrayList<>();
        if (reference.isPattern()) {
            String group = target.group().equals(Reference.ANY) ? "" : target.group();
            stored.entries(target.namespace(), group, null, false, heads::add);
        } else {
            stored.head(target).ifPresent(heads::add);
        }
        PermissionSet permissions = context.authorizer().permissions(caller);
        return heads.stream()
                .filter(head -> head.isLive()
                        && reference.matches(head.name())
                        && permissions.allows(ConfigPermissions.readPermission(head.name())))
                .toList();
    }

    private static Optional<String> unseenChange(StoredHead target, long submitted) {
        if (target.record().getGrayVersion() != 0) {
            return Optional.of("has a canary release that was started");
        }
        return target.revision() > submitted ? Optional.of("was changed after the submission") : Optional.empty();
    }

    /** The references that a write adds to an entry whose rule does not follow them, if their targets need no approval. */
    List<String> bypasses(RequestedWrite write) {
        Map<EntryName, ConfigEntry> proposed = proposed(write);
        ReferenceCheck check = context.references().check(caller, view);
        ApprovalRules rules = context.approvalRules(view, caller.namespace());
        return proposed.keySet().stream()
                .filter(name -> rules.covers(name) && !rules.follows(name))
                .flatMap(name -> {
                    List<Reference> before = mayRead(name) ? check.references(name, other -> null) : List.of();
                    boolean secret = Objects.requireNonNull(proposed.get(name)).getSecret()
                            || new ConfigKeyspaceReader(view)
                                    .find(name)
                                    .filter(ConfigRecord::getSecret)
                                    .isPresent();
                    return check.references(name, proposed::get).stream()
                            // Comparing would tell the caller what a stored secret contains.
                            .filter(reference ->
                                    !rules.covers(reference.target()) && (secret || !before.contains(reference)))
                            .map(reference ->
                                    ReferenceAudit.unreviewed(name.toString(), secret || !mayRead(name), reference));
                })
                .distinct()
                .limit(MAX_LISTED)
                .toList();
    }

    private boolean mayRead(EntryName name) {
        return context.authorizer().permissions(caller).allows(ConfigPermissions.readPermission(name));
    }

    private static String unreviewed(ApprovalRules rules, EntryName name, boolean secret, Reference reference) {
        return rules.follows(name)
                ? name + " starts to use " + (secret ? "an entry" : reference.target())
                        + ", which can change without approval until this request is approved"
                : ReferenceAudit.unreviewed(name.toString(), secret, reference);
    }

    private Map<EntryName, ConfigEntry> proposed(RequestedWrite write) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        Map<EntryName, ConfigEntry> proposed = new TreeMap<>();
        for (Edit edit : write.edits()) {
            RequestedWrite.proposed(stored, edit)
                    .filter(next -> context.secrets().canOpen(stored, edit.name(), next))
                    .ifPresent(
                            next -> proposed.put(edit.name(), context.secrets().open(stored, edit.name(), next)));
        }
        return proposed;
    }

    /** The references from the entries of a group that its new rule leaves unreviewed. */
    List<String> about(ReviewRule rule) {
        return about(rule, context.approvalRules(view, caller.namespace()).with(rule));
    }

    /** The same, if the namespace gets these rules, which include the new one. */
    List<String> about(ReviewRule rule, ApprovalRules rules) {
        ReferenceAudit audit = new ReferenceAudit(context, caller, view);
        ReferenceGraph graph = context.references().graph(view);
        return graph.sources(caller.namespace(), rule.getGroup()).stream()
                .flatMap(name -> mayRead(name)
                        ? audit.unreviewed(rules, name, name.toString())
                        : graph.knownReferences(name).stream()
                                .filter(reference -> !rules.covers(reference.target()))
                                .map(reference ->
                                        ReferenceAudit.unreviewed(ReferenceCheck.UNREADABLE, true, reference)))
                .distinct()
                .limit(MAX_LISTED)
                .toList();
    }
}
