package dev.store.kubernetes;

import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.error.StoreException;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A watch on Store that restarts with a full snapshot after a failure. Unlike the client's watches, it caches nothing. */
final class StoreStream<Q, R> implements Calls.StreamListener<R>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStream.class);
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(3));

    private final Calls calls;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final Consumer<R> listener;
    private final Runnable interrupted;
    private final AtomicInteger failures = new AtomicInteger();
    private Runnable cancel = () -> {};
    private volatile boolean closed;

    StoreStream(Calls calls, MethodDescriptor<Q, R> method, Q request, Consumer<R> listener, Runnable interrupted) {
        this.calls = calls;
        this.method = method;
        this.request = request;
        this.listener = listener;
        this.interrupted = interrupted;
    }

    synchronized void open() {
        if (closed || calls.closed()) {
            return;
        }
        Calls.Stream<Q> stream = calls.stream(method, this);
        cancel = stream::cancel;
        stream.send(request);
        if (method.getType().clientSendsOneMessage()) {
            stream.halfClose();
        }
    }

    @Override
    public void onMessage(R message) {
        failures.set(0);
        listener.accept(message);
    }

    @Override
    public void onEnd(@Nullable StoreException error) {
        interrupted.run();
        if (closed) {
            return;
        }
        if (failures.incrementAndGet() == 1 && error != null) {
            LOG.warn("{} failed; retrying: {}", method.getFullMethodName(), error.getMessage());
        }
        calls.after(BACKOFF.pause(failures.get()), this::open);
    }

    @Override
    public synchronized void close() {
        closed = true;
        cancel.run();
    }
}
