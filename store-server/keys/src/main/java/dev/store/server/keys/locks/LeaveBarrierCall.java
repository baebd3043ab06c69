package dev.store.server.keys.locks;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LeaveBarrierResponse;
import dev.store.raft.v1.CommandResult;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call that leaves a double barrier. The party leaves at once, and the call then waits until all other parties have
 * left.
 */
final class LeaveBarrierCall extends WaitingCall<LeaveBarrierResponse> {
    private final BarrierCommands.Party party;
    private final LockContext context;
    private final long waitMs;

    LeaveBarrierCall(
            BarrierCommands.Party party,
            long waitMs,
            LockContext context,
            StreamObserver<LeaveBarrierResponse> observer) {
        super(observer, context.waitingCalls(), waitMs);
        this.party = party;
        this.context = context;
        this.waitMs = waitMs;
    }

    @Override
    void begin() {
        then(context.records().commit(BarrierCommands.leave(party)), this::left);
    }

    private void left(CommandResult result) {
        long openSince = LockOps.found(result.getTxn(), 2)
                .map(KeyValue::getCreateRevision)
                .orElse(0L);
        if (openSince == 0 || waitMs == 0) {
            done(result.getRevision());
            return;
        }
        startTimeout();
        CompletableFuture<Long> empty = context.barriers()
                .await(
                        party.barrier(),
                        result.getRevision(),
                        state -> (state.openSince != openSince || state.parties.isEmpty()) ? state.revision : null);
        onCompletion(() -> empty.cancel(false));
        then(empty, revision -> done(Math.max(revision, result.getRevision())));
    }

    private void done(long revision) {
        respond(LeaveBarrierResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .build());
    }

    @Override
    CompletableFuture<Optional<LeaveBarrierResponse>> withdraw() {
        return CompletableFuture.completedFuture(Optional.empty()); // Leaving cannot be undone.
    }

    @Override
    StoreException timeoutError() {
        int inside = context.barriers().read(party.barrier(), state -> state.parties.size());
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "barrier \"" + party.barrier().name() + "\": " + inside + " parties have not left after " + waitMs
                        + " ms (expected: none)");
    }
}
