package dev.store.server.configuration.release.review;

import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.Evaluation;
import dev.store.server.configuration.release.HarmCheck;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Stores a change request. Its write is evaluated as if it were made now, which runs all its checks. */
final class Submission implements Change<ReviewSubmitResponse> {
    private static final int NAMED_GROUPS = 10;

    /** The warnings that are not stored, because they depend on the reader and on other entries. */
    private volatile List<String> unstored = List.of();

    private final ReviewContext context;
    private final Caller caller;
    private final RequestedWrite write;

    private final boolean replace;

    /** The requests that the latest attempt withdraws. */
    private volatile List<Long> withdrawn = List.of();

    /** @param replace whether the request replaces those of the caller's earlier plans */
    Submission(ReviewContext context, Caller caller, RequestedWrite write, boolean replace) {
        this.replace = replace;
        write.validate(caller.namespace());
        if (write.change().hasAbortGray()) {
            throw ConfigRequests.invalid("change", "abort_gray", "another write; an abort needs no approval");
        }
        this.context = context;
        this.caller = caller;
        this.write = write;

        Reviewers.requireAuthenticated(caller, "submit");
    }

    @Override
    public CompletableFuture<Plan<ReviewSubmitResponse>> plan(long revision) {
        return context.config().computeFresh(caller, this::submit);
    }

    private Plan<ReviewSubmitResponse> submit(KeyspaceView view, long checked) {
        Evaluation trial = Evaluation.of(context.config(), caller, write.changes(), view, checked);
        if (!trial.changesAnything()) {
            return Plan.unchanged(ReviewSubmitResponse.newBuilder()
                    .setHeader(context.header(checked))
                    .build());
        }
        unstored = trial.warnings();
        List<StoredRequest> all = StoredRequest.all(view, caller.namespace());
        List<StoredRequest> earlier = replace ? EarlierPlans.overlapping(all, caller, write) : List.of();
        if (earlier.size() == 1 && EarlierPlans.isCurrent(view, context.contents(), earlier.get(0), write)) {
            return Plan.unchanged(response(earlier.get(0), view.revision()).build());
        }
        RecordCommand command = RecordCommand.by(caller);
        earlier.forEach(
                old -> old.close(command, ChangeRequest.State.STATE_WITHDRAWN, caller, "replaced by a newer plan"));
        withdrawn = earlier.stream().map(StoredRequest::id).toList();
        requireRoom(all.stream()
                .filter(other -> other.isOpen() && !withdrawn.contains(other.id()))
                .toList());
        return Plan.of(store(command, view, all, checked, trial));
    }

    /** @param checked the write was checked against a state that is at least as new as this revision */
    private RecordCommand store(
            RecordCommand command, KeyspaceView view, List<StoredRequest> all, long checked, Evaluation trial) {
        // The highest id is always stored, unless the namespace was deleted.
        VersionFloors floors = VersionFloors.of(view, caller.namespace());
        long next = 1
                + (all.isEmpty()
                        ? floors.floor(VersionFloors.CHANGE_REQUESTS)
                        : all.get(all.size() - 1).id());
        // A backup lacks the later requests. Each of them used a revision, so their ids are below the restore's first
        // one.
        long id = Math.max(next, context.config().headers().incarnation().firstRevision());
        command.whenNonePutAfter(StoredRequest.PREFIX, view.revision());
        floors.requireUnchanged(command);
        ChangeRequestRecord.Builder record = record(id);
        for (ReviewTarget listed : write.reviewTargets()) {
            EntryName target = new EntryName(caller.namespace(), listed.getGroup(), listed.getName());
            String kind = write.kindOf(listed);
            // A lagging member would store a request that is stale at once.
            StoredRequest.baseKeys(kind, target).forEach(base -> command.whenNonePutAfter(base, checked));
            record.addBaseRevisions(StoredRequest.baseRevision(view, kind, target))
                    .getRequestBuilder()
                    .addTargets(listed.toBuilder().setBaseVersion(baseVersion(view, kind, target)));
        }
        record.addAllWarnings(trial.allowedHarms())
                // Other warnings may quote content that the readers of the request must not see.
                .addAllWarnings(trial.warnings().stream()
                        .filter(Secrets::isAboutSecrecy)
                        .toList());
        ReferenceWarnings warnings = new ReferenceWarnings(context.config(), caller, view);
        new HarmCheck(write.changes().allowed(), false)
                .add(Harm.UNREVIEWED_REFERENCES, warnings.bypasses(write))
                .enforce();
        unstored = Stream.concat(trial.warnings().stream(), warnings.about(write, view.revision()).stream())
                .toList();
        List<StoredRequest> closed = all.stream().filter(old -> !old.isOpen()).toList();
        closed.subList(0, Math.max(0, closed.size() - Limits.CLOSED_CHANGE_REQUESTS))
                .forEach(old -> command.delete(StoredRequest.key(old.id())));
        return command.put(StoredRequest.key(id), record.build())
                .put(StoredRequest.contentKey(id), context.contents().record(view, caller.namespace(), id, write))
                .thenRead(StoredRequest.key(id));
    }

    private ChangeRequestRecord.Builder record(long id) {
        return ChangeRequestRecord.newBuilder()
                .setRequest(ChangeRequest.newBuilder()
                        .setId(id)
                        .setState(ChangeRequest.State.STATE_OPEN)
                        .setKind(write.kind())
                        .setRequester(caller.principal())
                        .setRequesterName(caller.claims().displayName())
                        .setAuthor(write.changes().author())
                        .setComment(write.changes().comment()))
                .addAllRequesterLineage(context.reviewers().lineage(caller.principal()))
                .setOfPlan(write.change().hasApply())
                .setFromAddress(caller.address())
                .setFromInterface(caller.recordedVia());
    }

    private static long baseVersion(KeyspaceView view, String kind, EntryName target) {
        return new ConfigKeyspaceReader(view)
                .find(target)
                .filter(head -> StaleRequests.baseRecord(kind) == RecordKind.CONFIG && !head.getDeleted())
                .map(ConfigRecord::getNewestVersion)
                .orElse(0L);
    }

    private void requireRoom(List<StoredRequest> open) {
        long own = open.stream()
                .filter(other -> other.requester().equals(caller.principal()))
                .count();
        requireBelow("of " + caller.principal(), own, Limits.OPEN_CHANGE_REQUESTS_PER_REQUESTER);
        requireBelow("in namespace " + caller.namespace(), open.size(), Limits.OPEN_CHANGE_REQUESTS);
    }

    private static void requireBelow(String whose, long open, int limit) {
        if (open >= limit) {
            throw new StoreException(
                    ErrorCode.QUOTA_EXCEEDED,
                    "open and stale change requests " + whose + ": " + open + " (expected: fewer than " + limit
                            + "; approve or reject some first)",
                    Map.of("limit", String.valueOf(limit), "used", String.valueOf(open)),
                    null);
        }
    }

    @Override
    public ReviewSubmitResponse response(CommandResult result) {
        return response(StoredRequest.lastReadBy(caller.namespace(), result), result.getRevision())
                .addAllWithdrawn(withdrawn)
                .build();
    }

    /** The usual approver of a group does not even see a request that also changes another. */
    private static List<String> approvers(StoredRequest stored) {
        List<String> groups = stored.targets().stream()
                .map(EntryName::group)
                .distinct()
                .sorted()
                .toList();
        if (groups.size() < 2) {
            return List.of();
        }
        return List.of("request " + stored.id() + " changes the groups "
                + String.join(", ", groups.subList(0, Math.min(groups.size(), NAMED_GROUPS)))
                + (groups.size() > NAMED_GROUPS ? " and more" : "")
                + "; its approver needs the actions read, write and approve on the entries of all of them");
    }

    private ReviewSubmitResponse.Builder response(StoredRequest stored, long revision) {
        return ReviewSubmitResponse.newBuilder()
                .setHeader(context.header(revision))
                .setRequest(stored.toProto())
                .addAllWarnings(Stream.of(stored.record().getWarningsList(), unstored, approvers(stored))
                        .flatMap(Collection::stream)
                        .distinct()
                        .toList());
    }
}
