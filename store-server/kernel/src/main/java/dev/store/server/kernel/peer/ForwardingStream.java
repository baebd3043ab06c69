package dev.store.server.kernel.peer;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.peer.v1.ForwardingGrpc;
import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.OutcomeBatch;
import dev.store.server.peer.v1.Request;
import dev.store.server.peer.v1.RequestBatch;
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
 * One stream of requests to another member: the commands that a follower forwards, or the requests behind linearizable
 * reads. A separate gRPC call for each request would cost both members more CPU than the client's own call does.
 *
 * <p>The stream accepts requests only after the other member has sent its first message. Until then, and after the
 * stream has closed, the caller uses the unary method, which can tell an unreachable member from an unknown outcome. An
 * accepted command that gets no outcome may have been applied.
 */
final class ForwardingStream implements StreamObserver<OutcomeBatch> {
    /**
     * The size limit for a command on this stream. A larger command would delay the others, and would gain little from
     * the stream.
     */
    static final int MAX_COMMAND_BYTES = 16 * 1024;

    /** Bounds the memory that an unresponsive member can make this stream hold. */
    static final int MAX_IN_FLIGHT = 1_024;

    private final String endpoint;
    private final EventLoop loop;
    private final Duration timeout;
    private final ErrorCode ifLost;
    private final Batcher<Request> requests;
    private final StreamObserver<RequestBatch> call;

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

    private record InFlight(CompletableFuture<Outcome> result, long deadlineNanos) {}

    /** @param ifLost the error of an accepted request that gets no outcome */
    ForwardingStream(
            String endpoint, ForwardingGrpc.ForwardingStub stub, EventLoop loop, Duration timeout, ErrorCode ifLost) {
        this.ifLost = ifLost;
        this.endpoint = endpoint;
        this.loop = loop;
        this.timeout = timeout;
        this.requests = new Batcher<>(loop, this::write);
        this.call = stub.forward(this);
    }

    /** Sends a request; returns null, and sends nothing, if the stream does not accept it. */
    synchronized @Nullable CompletableFuture<Outcome> trySend(Request.Builder request) {
        if (state != State.OPEN
                || inFlight.size() >= MAX_IN_FLIGHT
                || request.getCommand().getSerializedSize() > MAX_COMMAND_BYTES) {
            return null;
        }
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        inFlight.put(++lastId, new InFlight(result, System.nanoTime() + timeout.toNanos()));
        requests.add(request.setId(lastId).build());
        if (!timerSet) {
            setTimer(timeout.toNanos());
        }
        return result;
    }

    synchronized boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Accepts no more requests. Those in flight still get their outcomes. */
    synchronized void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            loop.execute(() -> {
                requests.flush();
                call.onCompleted();
            });
        }
    }

    private void write(List<Request> batch) {
        call.onNext(RequestBatch.newBuilder().addAllRequests(batch).build());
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
        if (outcome.hasError()) {
            waiting.result.completeExceptionally(UnaryResponses.toException(outcome.getError()));
        } else {
            waiting.result.complete(outcome);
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
        var _ = loop.schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
    }

    /** Fails the requests that have timed out, and closes the stream then, because its connection may be dead. */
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
        StoreException error = new StoreException(ifLost, "member at " + endpoint + ": " + reason);
        lost.forEach(waiting -> waiting.result.completeExceptionally(error));
    }
}
