package dev.store.server.core.grpc;

import dev.store.api.error.GrpcErrors;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that is answered in parts. Everything happens in one serial task, the pump: it writes as long as the connection takes
 * more, so what is written from needs no locks and never blocks.
 *
 * @param <A> answers
 */
public abstract class AnswerStream<A> {
    private static final Logger LOG = LoggerFactory.getLogger(AnswerStream.class);

    private final ServerCallStreamObserver<A> call;
    private final SerialTask pump;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean canceled;
    private volatile @Nullable Throwable failure;

    /** @param executor runs the pump */
    protected AnswerStream(ServerCallStreamObserver<A> call, Executor executor) {
        this.call = call;
        this.pump = new SerialTask(executor, this::run);
    }

    /** Listens to the connection; to be called while the call is being opened. */
    public void listen() {
        call.setOnReadyHandler(this::wake);
        call.setOnCancelHandler(this::cancel);
    }

    /** Completes when the stream holds nothing any more. */
    public final CompletableFuture<Void> ended() {
        return ended;
    }

    /** Has the pump look at what there is to do; returns at once. */
    public final void wake() {
        pump.schedule();
    }

    /** Ends the stream, which nobody listens to any more. */
    public final void cancel() {
        canceled = true;
        wake();
    }

    /** Ends the stream with an error. */
    public final void fail(Throwable cause) {
        failure = cause;
        wake();
    }

    private void run() {
        if (ended.isDone()) {
            return;
        }
        Throwable cause = failure;
        if (canceled) {
            if (cause != null || mayBeLeft()) {
                end();
            }
        } else if (cause != null) {
            endWith(cause);
        } else {
            try {
                work();
            } catch (IOException | RuntimeException e) {
                endWith(e);
            }
        }
    }

    /** Writes what there is to write, in the pump. What it throws ends the stream. */
    protected abstract void work() throws IOException;

    /** Gives up what the stream holds; called once, in the pump. */
    protected abstract void release();

    /** Whether nothing of the stream is under way elsewhere; else it ends when that is done, although its caller has gone. */
    protected boolean mayBeLeft() {
        return true;
    }

    /** A failure as the client is told it. */
    protected StatusRuntimeException toGrpc(Throwable cause) {
        return GrpcErrors.toGrpc(cause);
    }

    /** Whether the connection takes more, and the stream has more to say. */
    protected final boolean isWritable() {
        return !canceled && failure == null && !ended.isDone() && call.isReady();
    }

    /** Whether the caller has gone. */
    protected final boolean isCanceled() {
        return canceled;
    }

    /** The connection. */
    protected final ServerCallStreamObserver<A> call() {
        return call;
    }

    /** Everything is said: ends the stream, in the pump. */
    protected final void complete() {
        end();
        call.onCompleted();
    }

    /** The same with one more answer, for which nothing that the stream holds is needed. */
    protected final void complete(A last) {
        end();
        call.onNext(last);
        call.onCompleted();
    }

    private void endWith(Throwable cause) {
        endWith(toGrpc(cause));
    }

    /** Ends the stream, in the pump, with an error that is as the client is told it. */
    protected final void endWith(StatusRuntimeException error) {
        end();
        if (!canceled) {
            try {
                call.onError(error);
            } catch (IllegalStateException e) {
                // The call had ended already, which may be what has gone wrong.
                LOG.debug("the caller could not be told: {}", e.toString());
            }
        }
    }

    private void end() {
        if (!ended.isDone()) {
            try {
                release();
            } finally {
                ended.complete(null);
            }
        }
    }
}
