package dev.store.server.kernel.subscription;

import com.google.protobuf.ByteString;
import dev.store.server.kernel.stream.ResponseStream;
import dev.store.server.kernel.stream.SlowConsumerDetector;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The response stream of a method that serves one {@link Subscription}. */
public final class SingleSubscriptionStream extends ResponseStream<ByteString> implements Subscriber {
    /** After this many messages, the stream yields the thread to other streams. */
    private static final int MESSAGES_PER_TURN = 64;

    private final @Nullable SlowConsumerDetector slowConsumer;
    private volatile @Nullable Subscription subscription;

    /** @param slowConsumer null if the client may stop reading for any time */
    public SingleSubscriptionStream(
            ServerCallStreamObserver<ByteString> call, Executor executor, @Nullable SlowConsumerDetector slowConsumer) {
        super(call, executor);
        this.slowConsumer = slowConsumer;
    }

    /** Opens the subscription. Must be called while the call is being opened. */
    public void start(Function<Subscriber, Subscription> open) {
        listen();
        Subscription opened = open.apply(this);
        subscription = opened;
        // The subscription can fail the stream even before this line.
        var _ = whenClosed().thenRun(opened::close);
        wake();
    }

    @Override
    protected void work() {
        Subscription source = subscription;
        if (source == null) {
            return;
        }
        noteWritability();
        for (int written = 0; isWritable(); written++) {
            if (written == MESSAGES_PER_TURN) {
                wake();
                return;
            }
            ByteString message = source.next();
            if (message == null) {
                return;
            }
            call().onNext(message);
        }
        noteWritability();
    }

    private void noteWritability() {
        if (slowConsumer != null) {
            slowConsumer.update(call().isReady());
            if (slowConsumer.hasTimedOut()) {
                throw SlowConsumerDetector.error("service watch", "watch again from the last revision");
            }
        }
    }

    @Override
    protected void release() {}
}
