package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReferenceReport;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.reference.BrokenReference;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.reference.ReferenceGraph;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.read.Reads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds the stored references that are broken, and those that lead from an entry that needs approval to one that does not. */
public final class ReferenceAudit {
    private static final int MAX_LISTED = 100;

    /** The rest of the diagnostics must reach the caller within its timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ConfigContext context;
    private final KeyspaceView view;
    private final PermissionSet permissions;
    private final ReferenceGraph graph;
    private final ReferenceCheck check;

    /** Creates an audit for one computation on the work pool. */
    public ReferenceAudit(ConfigContext context, Caller caller, KeyspaceView view) {
        this.context = context;
        this.view = view;
        this.permissions = context.authorizer().permissions(caller);
        this.graph = context.references().graph(view);
        this.check = context.references().check(caller, view);
    }

    /** Checks the entries of all namespaces that the caller may read, as this member has them. The future never fails. */
    public static CompletableFuture<ReferenceReport> report(ConfigContext context, Caller caller) {
        ReferenceReport unchecked =
                ReferenceReport.newBuilder().setIncomplete(true).build();
        return context.records()
                .reads()
                .compute(caller, Reads.LOCAL, view -> new ReferenceAudit(context, caller, view).report())
                .exceptionally(failure -> unchecked)
                .completeOnTimeout(unchecked, TIMEOUT.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
    }

    private ReferenceReport report() {
        long start = System.nanoTime();
        ReferenceReport.Builder report = ReferenceReport.newBuilder();
        Map<String, ApprovalRules> rules = new HashMap<>();
        for (EntryName name : graph.sources()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                return report.setIncomplete(true).build();
            }
            try {
                add(name, rules.computeIfAbsent(name.namespace(), other -> context.approvalRules(view, other)), report);
            } catch (StoreException e) {
                if (e.code() != ErrorCode.NOT_READY) {
                    throw e;
                }
                report.setIncomplete(true);
            }
        }
        return report.build();
    }

    private void add(EntryName name, ApprovalRules rules, ReferenceReport.Builder report) {
        List<Reference> references = graph.references(name);
        if (references.isEmpty()) {
            return;
        }
        if (!mayRead(name) || !references.stream().allMatch(reference -> mayRead(reference.target()))) {
            report.setIncomplete(true);
        }
        String prefix = "namespace " + name.namespace() + ": ";
        check.problem(name).filter(BrokenReference::certain).ifPresent(broken -> {
            if (report.getBrokenCount() < MAX_LISTED) {
                report.addBroken(prefix + broken.message());
            } else {
                report.setUnlisted(report.getUnlisted() + 1);
            }
        });
        unreviewed(rules, name, prefix + name).forEach(text -> {
            if (report.getUnreviewedCount() < MAX_LISTED) {
                report.addUnreviewed(text);
            } else {
                report.setUnlisted(report.getUnlisted() + 1);
            }
        });
    }

    /** One line for each group through which an entry that needs approval can change without. Empty if the caller may not read it. */
    public Stream<String> unreviewed(ApprovalRules rules, EntryName name, String subject) {
        if (!mayRead(name) || !rules.covers(name)) {
            return Stream.empty();
        }
        return graph.knownReferences(name).stream()
                .filter(reference -> !rules.covers(reference.target()))
                .map(reference -> unreviewed(subject, isSecret(name) || !isVisible(name, reference), reference))
                .distinct();
    }

    /** Describes a reference to an entry that needs no approval. The references of a secret are a part of its content. */
    public static String unreviewed(String subject, boolean secret, Reference reference) {
        if (reference.kind() == Reference.Kind.COMPUTED_IMPORT) {
            return subject
                    + " has an import whose group depends on a placeholder, so what it imports can change without approval";
        }
        return subject + (reference.isImport() ? " imports from " : " has a placeholder into ")
                + (secret ? "a group" : "group " + reference.target().group())
                + ", which has no approval rule, so its value can change without approval";
    }

    /** An import can come from an entry that the caller may not read. */
    private boolean isVisible(EntryName name, Reference reference) {
        return graph.written(name).contains(reference)
                || check.references(name, other -> null).contains(reference);
    }

    private boolean isSecret(EntryName name) {
        return new ConfigKeyspaceReader(view).entry(name).getSecret();
    }

    private boolean mayRead(EntryName name) {
        return permissions.allows(ConfigPermissions.readPermission(name));
    }
}
