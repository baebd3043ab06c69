package dev.store.server.testing;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A fake server call whose client reads only as many responses as the test allows. */
public final class FakeResponseObserver<A> extends ServerCallStreamObserver<A> {
    public final List<A> responses = new ArrayList<>();
    public int room = Integer.MAX_VALUE;
    public boolean completed;
    /** Whether writes throw, as they do on a closed call. */
    public boolean broken;

    public @Nullable Throwable failure;
    private Runnable onCancel = () -> {};

    /** Cancels the call, as a client would. */
    public void cancel() {
        onCancel.run();
    }

    @Override
    public void onNext(A response) {
        if (broken) {
            throw new IllegalStateException("call was half-closed");
        }
        responses.add(response);
        room--;
    }

    @Override
    public void onError(Throwable why) {
        if (broken) {
            throw new IllegalStateException("call already closed");
        }
        failure = why;
    }

    @Override
    public void onCompleted() {
        completed = true;
    }

    @Override
    public boolean isReady() {
        return room > 0;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    @Deprecated
    public void disableAutoInboundFlowControl() {}
}
