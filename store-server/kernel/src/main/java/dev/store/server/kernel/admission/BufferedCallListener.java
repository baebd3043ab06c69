package dev.store.server.kernel.admission;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call listener that buffers events until the call's handler is started. The buffer stays small, because no messages
 * have been requested yet.
 */
public final class BufferedCallListener<Q> extends ServerCall.Listener<Q> {
    private final List<Consumer<ServerCall.Listener<Q>>> held = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> served;

    /** Replays the buffered events to the handler's listener, and forwards all later ones. */
    public synchronized void serve(ServerCall.Listener<Q> by) {
        served = by;
        held.forEach(event -> event.accept(by));
        held.clear();
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> by;
        synchronized (this) {
            by = served;
            if (by == null) {
                held.add(event);
                return;
            }
        }
        event.accept(by);
    }

    @Override
    public void onMessage(Q message) {
        pass(by -> by.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        pass(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        pass(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        pass(ServerCall.Listener::onReady);
    }
}
