package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigReview;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSetWrite;
import dev.store.server.configuration.release.Clearance;
import dev.store.server.configuration.release.Evaluation;
import dev.store.server.configuration.release.HarmCheck;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.configuration.release.Written;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.RecordCreator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Approves a change request. The approver makes the stored write, so every check of that write runs again. Its transaction also
 * closes the request, and is conditional on the request being open and on the base that the diff was made against.
 */
final class Approval implements Change<ReviewDecisionResponse>, Clearance {
    private final ReviewContext context;
    private final Caller caller;
    private final ReviewDecisionRequest decision;

    /** The latest attempt; null if none has found an approvable request, as in the retry of a finished approval. */
    private volatile @Nullable Attempt attempt;

    private record Attempt(
            StoredRequest request,
            Map<ByteString, Long> baseRows,
            RequestedWrite requested,
            ChangeSetWrite write,
            List<String> unseen) {}

    Approval(ReviewContext context, Caller caller, ReviewDecisionRequest decision) {
        this.context = context;
        this.caller = caller;
        this.decision = decision;
    }

    @Override
    public CompletableFuture<Plan<ReviewDecisionResponse>> plan(long revision) {
        return context.read(caller, revision, this::prepare).thenCompose(prepared -> {
            attempt = prepared;
            return prepared.write().plan(revision).thenApply(plan -> {
                RecordCommand command = plan.command() == null ? RecordCommand.by(caller) : plan.command();
                prepared.baseRows().forEach(command::whenModifiedAt);
                return Plan.of(prepared.request()
                        .close(command, ChangeRequest.State.STATE_APPROVED, caller, decision.getComment()));
            });
        });
    }

    private Attempt prepare(KeyspaceView view) {
        StoredRequest request = context.reviewers().find(view, caller, decision.getId());
        context.reviewers().requireApprovable(view, caller, request);
        RequestedWrite requested = context.contents().read(view, request);
        ReferenceWarnings references = new ReferenceWarnings(context.config(), caller, view);
        List<String> unseen = references.unseenChanges(requested, request.row().modRevision());
        new HarmCheck(requested.changes().allowed(), true)
                .add(Harm.UNREVIEWED_REFERENCES, unseen)
                .enforce();
        return new Attempt(
                request,
                request.baseRows(view),
                requested,
                new ChangeSetWrite(context.config(), caller, requested.changes(), this),
                unseen);
    }

    @Override
    public Stamp admit(List<EntryName> ruled) {
        StoredRequest request = Objects.requireNonNull(attempt).request();
        return new Stamp(
                ConfigReview.newBuilder()
                        .setRequestId(request.id())
                        .setRequester(request.requester())
                        .setRequesterName(request.record().getRequest().getRequesterName())
                        .setApprover(caller.principal())
                        .setApproverName(caller.claims().displayName())
                        .build(),
                new RecordCreator(
                        request.requester(),
                        request.record().getFromAddress(),
                        request.record().getFromInterface()));
    }

    @Override
    public boolean isApproval() {
        return true;
    }

    @Override
    public CompletableFuture<?> committed(CommandResult result) {
        return Objects.requireNonNull(attempt).write().committed(result);
    }

    /** The approval's own line has only the request's id, and no history of versions leads from that id to an administrative write. */
    @Override
    public void committed(long revision) {
        RequestedWrite write = Objects.requireNonNull(attempt).requested();
        if (write.isAdministrative()) {
            context.config()
                    .authorizer()
                    .recordAdminAction(
                            caller,
                            write.changes().method().getFullMethodName(),
                            write.changes().requestIn(caller.namespace()),
                            revision);
        }
    }

    @Override
    public ReviewDecisionResponse response(CommandResult result) {
        Attempt made = attempt;
        Written written = made == null
                ? Written.of(context.header(result.getRevision()), result.getTxn(), null)
                : made.write().response(result);
        ReviewDecisionResponse.Builder response = ReviewDecisionResponse.newBuilder();
        Evaluation evaluation = written.evaluation();
        if (made != null && evaluation != null) {
            response.addAllWarnings(
                            made.requested().change().hasApply()
                                    ? evaluation.warnings()
                                    : evaluation.referenceWarnings())
                    .addAllWarnings(made.unseen());
        }
        return response.setHeader(written.header())
                .setRequest(StoredRequest.lastReadBy(caller.namespace(), result).toProto())
                .addAllOutcomes(written.outcomes())
                .setRelease(written.release())
                .build();
    }
}
