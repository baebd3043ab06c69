package dev.store.server.configuration.release.review;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.raft.Caller;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.kernel.records.RecordCommand;
import java.util.concurrent.CompletableFuture;

/** Closes a change request without making its write: a rejection by an approver, or a withdrawal by its requester. */
record Rejection(ReviewContext context, Caller caller, ReviewDecisionRequest decision)
        implements Change<ReviewDecisionResponse> {
    @Override
    public CompletableFuture<Plan<ReviewDecisionResponse>> plan(long revision) {
        return context.read(caller, revision, view -> {
            StoredRequest request = context.reviewers().find(view, caller, decision.getId());
            request.requireOpen();
            // A token must not withdraw the requests of the other tokens that the same administrator has created.
            boolean own = request.record().getRequesterLineageList().contains(caller.principal());
            if (!own) {
                context.reviewers()
                        .require(caller, ReviewGrpc.getRejectMethod(), request, AccessAction.ACCESS_ACTION_APPROVE);
            }
            ChangeRequest.State state = own ? ChangeRequest.State.STATE_WITHDRAWN : ChangeRequest.State.STATE_REJECTED;
            return Plan.of(request.close(RecordCommand.by(caller), state, caller, decision.getComment()));
        });
    }

    @Override
    public ReviewDecisionResponse response(CommandResult result) {
        return ReviewDecisionResponse.newBuilder()
                .setHeader(context.header(result.getRevision()))
                .setRequest(StoredRequest.lastReadBy(caller.namespace(), result).toProto())
                .build();
    }
}
