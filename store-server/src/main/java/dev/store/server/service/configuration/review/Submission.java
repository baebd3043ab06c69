package dev.store.server.service.configuration.review;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.core.records.VersionFloors;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Change;
import dev.store.server.service.configuration.publish.OptimisticTxnRunner.Plan;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.secret.Secrets;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.StaleRequests;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Stores a change request. The write is planned as if it were made now, which runs all its checks, and the plan is discarded. */
final class Submission implements Change<ReviewSubmitResponse> {
    private final ReviewContext context;
    private final Caller caller;
    private final RequestedWrite write;
    private final Change<?> trial;

    Submission(ReviewContext context, Caller caller, RequestedWrite write) {
        write.validate(caller.namespace());
        this.context = context;
        this.caller = caller;
        this.write = write;
        this.trial = write.prepare(context.writes(), caller);
        Reviewers.requireAuthenticated(caller, "submit");
    }

    @Override
    public CompletableFuture<Plan<ReviewSubmitResponse>> plan(long revision) {
        return trial.plan(revision)
                .thenCompose(plan -> plan.command() == null
                        ? CompletableFuture.completedFuture(Plan.unchanged(ReviewSubmitResponse.newBuilder()
                                .setHeader(context.header(revision))
                                .build()))
                        : context.read(revision, view -> Plan.of(store(view, revision))));
    }

    /** @param checked the write was checked against a state that is at least as new as this revision */
    private RecordCommand store(KeyspaceView view, long checked) {
        List<StoredRequest> all = StoredRequest.all(view, caller.namespace());
        requireRoom(all.stream().filter(StoredRequest::isOpen).toList());
        // The highest id is always stored, unless the namespace was deleted.
        VersionFloors floors = VersionFloors.of(view, caller.namespace());
        long next = 1
                + (all.isEmpty()
                        ? floors.floor(VersionFloors.CHANGE_REQUESTS)
                        : all.get(all.size() - 1).id());
        // A backup lacks the later requests. Each of them used a revision, so their ids are below the restore's first
        // one.
        long id = Math.max(next, context.config().headers().incarnation().firstRevision());
        RecordCommand command = RecordCommand.by(caller).whenNonePutAfter(StoredRequest.PREFIX, view.revision());
        floors.requireUnchanged(command);
        ChangeRequestRecord.Builder record = record(id);
        for (ConfigKey key : write.targets()) {
            EntryName target = EntryName.of(caller.namespace(), key);
            // A lagging member would store a request that is stale at once.
            StoredRequest.baseKeys(write.kind(), target).forEach(base -> command.whenNonePutAfter(base, checked));
            record.addBaseRevisions(StoredRequest.baseRevision(view, write.kind(), target))
                    .getRequestBuilder()
                    .addTargets(ReviewTarget.newBuilder()
                            .setGroup(key.getGroup())
                            .setName(key.getName())
                            .setBaseVersion(baseVersion(view, target)));
        }
        record.addAllWarnings(trial.lostProtection())
                // Other warnings may quote content that the readers of the request must not see.
                .addAllWarnings(trial.warnings().stream()
                        .filter(Secrets::isAboutSecrecy)
                        .toList())
                .addAllWarnings(new PlaceholderWarnings(view, caller.namespace()).about(write));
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
                        .setAuthor(write.text("author"))
                        .setComment(write.text("comment")))
                .addAllRequesterLineage(context.reviewers().lineage(caller.principal()))
                .setFromAddress(caller.address())
                .setFromInterface(caller.recordedVia());
    }

    private long baseVersion(KeyspaceView view, EntryName target) {
        return new ConfigKeyspaceReader(view)
                .find(target)
                .filter(head -> StaleRequests.baseRecord(write.kind()) == RecordKind.CONFIG && !head.getDeleted())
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
        StoredRequest stored = StoredRequest.lastReadBy(caller.namespace(), result);
        return ReviewSubmitResponse.newBuilder()
                .setHeader(context.header(result.getRevision()))
                .setRequest(stored.toProto())
                .addAllWarnings(Stream.concat(stored.record().getWarningsList().stream(), trial.warnings().stream())
                        .distinct()
                        .toList())
                .build();
    }
}
