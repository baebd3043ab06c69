package dev.store.server.member;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.edge.Replies;
import dev.store.server.peer.v1.ForwardingGrpc;
import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.OutcomeBatch;
import dev.store.server.peer.v1.Proposal;
import dev.store.server.peer.v1.ProposalBatch;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream on which a follower forwards commands to the leader. A call for each command costs both members more CPU than the client's
 * own call does.
 *
 * <p>The stream accepts commands only after the leader has greeted it. Until then, and after it has closed, the caller uses the unary
 * method, which can tell an unreachable member from an unknown outcome. An accepted command that gets no outcome may have been applied.
 */
final class ForwardingStream implements StreamObserver<OutcomeBatch> {
    /** Larger commands would delay the others, and gain little. */
    static final int MAX_COMMAND_BYTES = 16 * 1024;

    /** Bounds the memory that an unresponsive leader can make this stream hold. */
    static final int MAX_IN_FLIGHT = 1_024;

    private final String endpoint;
    private final EventLoop loop;
    private final Duration timeout;
    private final Batcher<Proposal> proposals;
    private final StreamObserver<ProposalBatch> requests;

    // Guarded by this. The map is in the order of the deadlines.
    private final Map<Long, InFlight> inFlight = new LinkedHashMap<>();
    private State state = State.OPENING;
    private long lastId;
    private boolean timerSet;

    private enum State {
        OPENING,
        OPEN,
        CLOSED
    }

    private record InFlight(CompletableFuture<CommandResult> result, long deadlineNanos) {}

    ForwardingStream(String endpoint, ForwardingGrpc.ForwardingStub stub, EventLoop loop, Duration timeout) {
        this.endpoint = endpoint;
        this.loop = loop;
        this.timeout = timeout;
        this.proposals = new Batcher<>(loop, this::write);
        this.requests = stub.forward(this);
    }

    /** Forwards a command; returns null, and sends nothing, if the stream does not accept it. */
    synchronized @Nullable CompletableFuture<CommandResult> tryPropose(Command command) {
        if (state != State.OPEN
                || inFlight.size() >= MAX_IN_FLIGHT
                || command.getSerializedSize() > MAX_COMMAND_BYTES) {
            return null;
        }
        CompletableFuture<CommandResult> result = new CompletableFuture<>();
        inFlight.put(++lastId, new InFlight(result, System.nanoTime() + timeout.toNanos()));
        proposals.add(Proposal.newBuilder().setId(lastId).setCommand(command).build());
        if (!timerSet) {
            setTimer(timeout.toNanos());
        }
        return result;
    }

    synchronized boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Accepts no more commands. Those in flight still get their outcomes. */
    synchronized void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            loop.execute(() -> {
                proposals.flush();
                requests.onCompleted();
            });
        }
    }

    private void write(List<Proposal> batch) {
        requests.onNext(ProposalBatch.newBuilder().addAllProposals(batch).build());
    }

    @Override
    public void onNext(OutcomeBatch batch) {
        synchronized (this) {
            if (batch.getDraining()) {
                close();
            } else if (state == State.OPENING) {
                state = State.OPEN;
            }
        }
        batch.getOutcomesList().forEach(this::complete);
    }

    private void complete(Outcome outcome) {
        InFlight waiting;
        synchronized (this) {
            waiting = inFlight.remove(outcome.getId());
        }
        if (waiting == null) {
            return;
        }
        if (outcome.hasResult()) {
            waiting.result.complete(outcome.getResult());
        } else {
            waiting.result.completeExceptionally(Replies.toException(outcome.getError()));
        }
    }

    @Override
    public void onError(Throwable failure) {
        abandon(String.valueOf(GrpcErrors.fromGrpc(failure).getMessage()));
    }

    @Override
    public void onCompleted() {
        abandon("it closed the stream");
    }

    private void abandon(String reason) {
        List<InFlight> lost;
        synchronized (this) {
            state = State.CLOSED;
            lost = new ArrayList<>(inFlight.values());
            inFlight.clear();
        }
        fail(lost, reason);
    }

    private void setTimer(long nanos) {
        timerSet = true;
        var unused = loop.schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
    }

    /** Fails the commands that have timed out, and closes the stream then, because its connection may be dead. */
    private void expire() {
        List<InFlight> late = new ArrayList<>();
        synchronized (this) {
            timerSet = false;
            for (Iterator<InFlight> oldest = inFlight.values().iterator(); oldest.hasNext() && !timerSet; ) {
                InFlight next = oldest.next();
                long remaining = next.deadlineNanos - System.nanoTime();
                if (remaining > 0) {
                    setTimer(remaining);
                } else {
                    late.add(next);
                    oldest.remove();
                    close();
                }
            }
        }
        fail(late, "no response within " + timeout.toMillis() + " ms");
    }

    private void fail(List<InFlight> lost, String reason) {
        StoreException error = new StoreException(ErrorCode.OUTCOME_UNKNOWN, "member at " + endpoint + ": " + reason);
        lost.forEach(waiting -> waiting.result.completeExceptionally(error));
    }
}
