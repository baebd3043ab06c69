package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigReview;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.release.Clearance;
import dev.store.server.configuration.release.HarmCheck;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.configuration.release.Publication;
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
            Change<?> write,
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
        new HarmCheck(requested.allow(), true)
                .add(Harm.UNREVIEWED_REFERENCES, unseen)
                .enforce();
        return new Attempt(
                request,
                request.baseRows(view),
                requested,
                requested.prepare(context.writes().forApproval(), caller),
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
    public ReviewDecisionResponse response(CommandResult result) {
        StoredRequest closed = StoredRequest.lastReadBy(caller.namespace(), result);
        CommandResult.Builder ofWrite = result.toBuilder();
        ofWrite.getTxnBuilder().removeResults(result.getTxn().getResultsCount() - 1);
        ReviewDecisionResponse.Builder response = ReviewDecisionResponse.newBuilder();
        Attempt made = attempt;
        if (made != null) {
            response.addAllWarnings(
                    made.requested().change().hasApply()
                            ? made.write().warnings()
                            : made.write().referenceWarnings());
            response.addAllWarnings(made.unseen());
            audit(made.requested(), result.getRevision());
            // The write audits the harms that it allows.
            made.write().response(ofWrite.build());
        }
        return response.setHeader(context.header(result.getRevision()))
                .setRequest(closed.toProto())
                .addAllOutcomes(outcomes(closed, ofWrite.build()))
                .build();
    }

    /** The approval's own line has only the request's id, and no history of versions leads from that id to these writes. */
    private void audit(RequestedWrite write, long revision) {
        write.adminMethod()
                .ifPresent(method -> context.config()
                        .authorizer()
                        .recordAdminAction(
                                caller, method.getFullMethodName(), write.requestIn(caller.namespace()), revision));
    }

    private static List<ConfigOutcome> outcomes(StoredRequest request, CommandResult result) {
        List<ConfigOutcome> outcomes = Publication.outcomes(result);
        if (!request.kind().equals("start_gray")) {
            return outcomes;
        }
        TxnResult txn = result.getTxn();
        ByteString head = txn.getResultsList().stream()
                .filter(TxnOpResult::hasRange)
                .findFirst()
                .orElseThrow()
                .getRange()
                .getEntries(0)
                .getValue();
        return List.of(outcomes.get(0).toBuilder()
                .setVersion(StoredRequest.parse(ConfigRecord.parser(), head).getGrayVersion())
                .build());
    }
}
