package dev.store.server.kernel.stream;

import dev.store.api.error.GrpcErrors;
import dev.store.server.kernel.concurrent.SerialTask;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class of a streaming gRPC response with backpressure. All work runs in one serial task, called the pump. The
 * pump writes only while the transport is ready, so the stream's state needs no locks and writing never blocks.
 *
 * @param <A> the response type
 */
public abstract class ResponseStream<A> {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseStream.class);

    private final ServerCallStreamObserver<A> call;
    private final SerialTask pump;
    private final CompletableFuture<Void> whenClosed = new CompletableFuture<>();
    private volatile boolean canceled;
    private volatile @Nullable Throwable failure;

    /** @param executor runs the pump */
    @SuppressWarnings("this-escape") // The pump runs only after a wake-up.
    protected ResponseStream(ServerCallStreamObserver<A> call, Executor executor) {
        this.call = call;
        this.pump = new SerialTask(executor, this::run);
    }

    /** Registers the ready and cancel handlers. Must be called while the call is being opened. */
    public void listen() {
        call.setOnReadyHandler(this::wake);
        call.setOnCancelHandler(this::cancel);
    }

    /** Completes when the stream is closed and has released its resources. */
    public final CompletableFuture<Void> whenClosed() {
        return whenClosed;
    }

    /** Schedules a run of the pump, and returns immediately. */
    public final void wake() {
        pump.schedule();
    }

    /** Closes the stream because the client has cancelled it. */
    public final void cancel() {
        canceled = true;
        wake();
    }

    /** Closes the stream with an error. */
    public final void fail(Throwable cause) {
        failure = cause;
        wake();
    }

    private void run() {
        if (whenClosed.isDone()) {
            return;
        }
        Throwable cause = failure;
        if (canceled) {
            if (cause != null || canCloseOnCancel()) {
                end();
            }
        } else if (cause != null) {
            closeWith(cause);
        } else {
            try {
                work();
            } catch (IOException | RuntimeException e) {
                closeWith(e);
            }
        }
    }

    /** Writes the pending responses. Runs in the pump. An exception closes the stream. */
    protected abstract void work() throws IOException;

    /** Releases the stream's resources. Called once, in the pump. */
    protected abstract void release();

    /**
     * Whether a cancelled stream may close now. Return false while it has work in flight elsewhere; the stream then
     * closes when that work is done.
     */
    protected boolean canCloseOnCancel() {
        return true;
    }

    /** Converts a failure to the error that the client receives. */
    protected StatusRuntimeException toGrpc(Throwable cause) {
        return GrpcErrors.toGrpc(cause);
    }

    /** Whether the stream is still open and the transport is ready for another response. */
    protected final boolean isWritable() {
        return !canceled && failure == null && !whenClosed.isDone() && call.isReady();
    }

    /** Whether the client has cancelled the call. */
    protected final boolean isCanceled() {
        return canceled;
    }

    /** The underlying gRPC call. */
    protected final ServerCallStreamObserver<A> call() {
        return call;
    }

    /** Closes the stream normally. Call it in the pump. */
    protected final void complete() {
        end();
        call.onCompleted();
    }

    /** Like {@link #complete()}, but sends a last response, which must not depend on the stream's resources. */
    protected final void complete(A last) {
        end();
        call.onNext(last);
        call.onCompleted();
    }

    private void closeWith(Throwable cause) {
        closeWith(toGrpc(cause));
    }

    /** Closes the stream and sends the error to the client unchanged. Call it in the pump. */
    protected final void closeWith(StatusRuntimeException error) {
        end();
        if (!canceled) {
            try {
                call.onError(error);
            } catch (IllegalStateException e) {
                // The call was already closed, which may be the cause of the failure.
                LOG.debug("could not send the error to the client: {}", e.toString());
            }
        }
    }

    private void end() {
        if (!whenClosed.isDone()) {
            try {
                release();
            } finally {
                whenClosed.complete(null);
            }
        }
    }
}
