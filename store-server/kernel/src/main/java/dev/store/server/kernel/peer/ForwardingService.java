package dev.store.server.kernel.peer;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.Failure;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.peer.v1.ForwardingGrpc;
import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.OutcomeBatch;
import dev.store.server.peer.v1.Request;
import dev.store.server.peer.v1.RequestBatch;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The server side of {@link ForwardingStream}: passes each request to a handler, and returns the outcomes in batches. */
public final class ForwardingService extends ForwardingGrpc.ForwardingImplBase {
    private static final OutcomeBatch DRAINING =
            OutcomeBatch.newBuilder().setDraining(true).build();

    private final Function<Request, CompletableFuture<Outcome.Builder>> handler;
    private final EventLoopGroup loops;
    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private volatile boolean draining;

    public ForwardingService(Function<Request, CompletableFuture<Outcome.Builder>> handler, EventLoopGroup loops) {
        this.handler = handler;
        this.loops = loops;
    }

    @Override
    public StreamObserver<RequestBatch> forward(StreamObserver<OutcomeBatch> call) {
        Session session = new Session(call);
        // With a handler, a response to a canceled call is dropped instead of throwing.
        ((ServerCallStreamObserver<?>) call).setOnCancelHandler(() -> sessions.remove(session));
        sessions.add(session);
        session.send(draining ? DRAINING : OutcomeBatch.getDefaultInstance());
        return session;
    }

    /** Asks all members to close their streams, which would otherwise delay the shutdown of the port. */
    public void drain() {
        draining = true;
        sessions.forEach(session -> session.send(DRAINING));
    }

    private static Failure toFailure(Throwable failure) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        return Failure.newBuilder()
                .setCode(error.code().name())
                .setMessage(String.valueOf(error.getMessage()))
                .putAllDetails(error.details())
                .build();
    }

    /** One stream. Only its event loop writes to the call. */
    private final class Session implements StreamObserver<RequestBatch> {
        private final StreamObserver<OutcomeBatch> call;
        private final EventLoop loop;
        private final Batcher<Outcome> outcomes;

        /** The requests whose outcome is not written yet, plus one until the client half-closes. */
        private final AtomicInteger unfinished = new AtomicInteger(1);

        private boolean closed;

        Session(StreamObserver<OutcomeBatch> call) {
            this.call = call;
            this.loop = Objects.requireNonNullElseGet(GrpcPort.MEMBER_LOOP.get(), loops::next);
            this.outcomes = new Batcher<>(loop, this::write);
        }

        @Override
        public void onNext(RequestBatch batch) {
            unfinished.addAndGet(batch.getRequestsCount());
            batch.getRequestsList().forEach(this::serve);
        }

        private void serve(Request request) {
            CompletableFuture<Outcome.Builder> served;
            try {
                served = handler.apply(request);
            } catch (RuntimeException e) {
                served = CompletableFuture.failedFuture(e);
            }
            var _ = served.exceptionally(failure -> Outcome.newBuilder().setError(toFailure(failure)))
                    .thenAccept(outcome ->
                            outcomes.add(outcome.setId(request.getId()).build()));
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> finished(1));
        }

        @Override
        public void onError(Throwable failure) {
            sessions.remove(this);
        }

        void send(OutcomeBatch notice) {
            loop.execute(() -> {
                if (!closed) {
                    call.onNext(notice);
                }
            });
        }

        private void write(List<Outcome> batch) {
            call.onNext(OutcomeBatch.newBuilder().addAllOutcomes(batch).build());
            finished(batch.size());
        }

        private void finished(int count) {
            if (unfinished.addAndGet(-count) == 0) {
                closed = true;
                sessions.remove(this);
                call.onCompleted();
            }
        }
    }
}
