package dev.store.server.core.peer;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call that is not served yet: what it brings meanwhile is kept. That is little, as nobody has asked it for messages. */
final class HeldCall<Q> extends ServerCall.Listener<Q> {
    private final List<Consumer<ServerCall.Listener<Q>>> held = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> served;

    /** Has it served from now on. */
    synchronized void serve(ServerCall.Listener<Q> by) {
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
