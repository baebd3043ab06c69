package dev.store.server.configuration.release.review;

import dev.store.api.v1.ReviewTarget;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.StaleRequests;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the open change requests that a newer plan of the same principal replaces. A pipeline may run many times before the approval. */
final class EarlierPlans {
    /** Version 0.3.0 has stored the requests of a plan with this mark at the end of their comment. */
    private static final Pattern MARKED = Pattern.compile("(?s).*\\[plan \\w+]");

    private EarlierPlans() {}

    /** The caller's open requests from plans that share an entry or a schema with a write. */
    static List<StoredRequest> overlapping(List<StoredRequest> all, Caller caller, RequestedWrite write) {
        Set<String> targets = names(write.kind(), write.reviewTargets());
        return all.stream()
                .filter(other -> other.isOpen() && other.requester().equals(caller.principal()) && isOfPlan(other))
                .filter(other -> !Collections.disjoint(
                        targets, names(other.kind(), other.record().getRequest().getTargetsList())))
                .toList();
    }

    /** The deletion of a schema has no comment, and so no mark. */
    private static boolean isOfPlan(StoredRequest request) {
        return request.record().getOfPlan()
                || request.kind().equals("apply")
                || request.kind().equals("delete_schema")
                || MARKED.matcher(request.record().getRequest().getComment()).matches();
    }

    private static Set<String> names(String kind, List<ReviewTarget> targets) {
        return targets.stream()
                .map(target -> StaleRequests.baseRecord(StaleRequests.kindOf(kind, target)) + " " + target.getGroup()
                        + "/" + target.getName())
                .collect(Collectors.toSet());
    }

    /** Whether a request still makes this write. Secrets are never compared, or a writer could test guesses. */
    static boolean isCurrent(KeyspaceView view, RequestContents contents, StoredRequest request, RequestedWrite write) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        return request.changedTarget(view).isEmpty()
                && !write.hasSecretContent(stored)
                && write.isSameChange(contents.read(view, request));
    }
}
